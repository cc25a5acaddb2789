// lesson.ts - one lesson in three stages: the student predicts, tries to reach the goal, and reads the explanation.
import { ExperimentView } from "../experiment/experiment";
import type { Experiment, Simulator } from "../runtime/simulator";
import { Game, type ScheduleState } from "../schedule/game";
import { ScheduleView } from "../schedule/schedule";
import { scheduleAddress, setupOf, type ScheduleSetup } from "../ui/address";
import { button, choiceSwitch, download, el, fill, paragraphs, type Child } from "../ui/dom";
import { icon } from "../ui/icon";
import { parseLesson, type Lesson } from "../ui/lesson_file";
import type { View } from "../ui/view";
import { keep, pushAddress, visit } from "../ui/visit";
import type { Progress, Stage } from "../ui/work";
import { missingColumns, playReaches, resultsReach } from "./lesson_goal";
import { askPrediction, feedback, preview, type Choice } from "./lesson_prediction";
import { isBegun, type LessonSource, noProgress, progressOf, resetProgress } from "./lesson_progress";
import { ExperimentRuns, playsCard } from "./lesson_runs";

const STAGES: Stage[] = ["Predict", "Try", "Explain"];

export class LessonView implements View {
  readonly element = el("div", { class: "lesson" });
  readonly chooser = el("div", { class: "lesson-chooser" });
  private readonly lesson: Lesson;
  private readonly problems = el("div", { class: "problem", role: "alert" });
  private readonly status = el("span", { id: "goal-status", role: "status" });
  private readonly why = button(
    "Why? ",
    () => {
      this.enter("Explain");
    },
    { id: "why", class: "primary", hidden: true },
  );
  private readonly outcome = el("div");
  private readonly again = button("Begin again", () => this.beginAgain(), { id: "begin-again" });
  private progress: Progress;
  /** Each stage that the student enters is an entry of the browser's history. */
  private stage: Stage;
  /** Only an experiment has them. */
  private readonly runs: ExperimentRuns | undefined;
  /** It starts when the student first tries, and keeps its state in the other stages. */
  private trial: ScheduleView | ExperimentView | undefined;

  /** `next` is the link to the following lesson. */
  constructor(
    private readonly simulator: Simulator,
    private readonly source: LessonSource,
    private readonly next?: Child,
  ) {
    this.lesson = parseLesson(source.text);
    if (this.lesson.kind === "experiment") this.runs = new ExperimentRuns(simulator, source.text);

    this.progress = progressOf(source);
    this.stage = visit().stage ?? this.progress.stage;

    this.why.append(icon("next"));
    fill(this.problems, ...paragraphs(this.lesson.problems));
    this.show(this.stage);
  }

  onKey(event: KeyboardEvent): void {
    if (this.stage === "Try") {
      if (this.trial instanceof ScheduleView) this.trial.onKey(event);
    } else if (/^[a-z]$/i.test(event.key)) {
      const index = event.key.toLowerCase().charCodeAt(0) - "a".charCodeAt(0);
      this.element.querySelectorAll<HTMLElement>(".prediction button")[index]?.click();
    }
  }

  get played(): ScheduleSetup | undefined {
    if (this.lesson.kind !== "schedule") return undefined;
    if (this.trial instanceof ScheduleView) return this.trial.played;
    const { setup } = this.progress;
    return { ...setup, algorithms: setup.algorithms.slice(0, 1) };
  }

  /** Shows the stage of the entry to which the browser has returned. */
  followEntry(): void {
    this.show(visit().stage ?? this.stage);
  }

  stop(): void {
    this.stopTrial();
    this.runs?.stop();
  }

  private stopTrial(): void {
    if (this.trial instanceof ScheduleView) this.trial.editor.stop();
    else this.trial?.stop();
  }

  private get chosen(): Choice | undefined {
    return this.lesson.question?.choices[this.progress.choice];
  }

  private beginAgain(): void {
    this.stopTrial();
    this.trial = undefined;
    fill(this.outcome);
    this.progress = resetProgress(this.source);
    this.enter(this.progress.stage);
  }

  private show(stage: Stage): void {
    this.stage = stage;
    keep({ stage });
    const offered = STAGES.filter((each) => each !== "Predict" || this.lesson.question);
    const stages = offered.map((each) => [each, each] as const);
    const switcher = choiceSwitch("Stage of the lesson", stages, stage, (each) => this.enter(each));
    fill(this.chooser, el("div", { id: "stages" }, switcher), this.again);
    this.again.hidden = !isBegun(this.source);

    if (stage === "Try") {
      this.trial ??= this.startTrial();
      fill(this.element, this.problems, this.trial.element);
      return;
    }

    const title = el("div", { class: "head" }, el("h1", { dir: "auto" }, this.lesson.title || this.source.name));
    fill(this.element, this.problems, title, stage === "Predict" ? this.opening() : this.ending());
  }

  private enter(stage: Stage): void {
    if (stage !== this.stage) pushAddress(location.href);
    this.progress.stage = stage;
    this.show(stage);
    const headline = this.element.querySelector("h1");
    headline?.setAttribute("tabindex", "-1");
    headline?.focus();
    scrollTo(0, 0);
  }

  private opening(): HTMLElement {
    const { kind, situation, question, goal } = this.lesson;
    const script = kind === "schedule" && new Game(this.simulator, noProgress(this.source).setup).script;
    const prediction =
      question &&
      askPrediction(question, this.chosen, (choice) => {
        this.progress.choice = question.choices.indexOf(choice);
        this.enter("Try");
      });

    return el(
      "div",
      { class: "columns" },
      el("div", {}, ...paragraphs(situation), prediction),
      script && preview(script, !goal),
    );
  }

  private headline(): HTMLElement {
    const { goal, title } = this.lesson;
    return el(
      "div",
      { class: "goal" },
      el("div", {}, this.status, el("h1", { dir: "auto" }, goal || title || this.source.name)),
      this.why,
    );
  }

  /** Without conditions, the lesson is over when its run ends. A goal that was reached stays reached. */
  private judge(isReached: boolean, hasEnded: boolean, advice: string): void {
    const { goal, reached, kind } = this.lesson;
    const hasConditions = reached.length > 0;
    this.progress.isFinished ||= hasConditions ? isReached : hasEnded;
    const isWon = hasConditions && this.progress.isFinished;
    this.again.hidden = !isBegun(this.source);

    let words = "";
    if (isWon) words = " Goal reached";
    else if (hasEnded && hasConditions) words = `Your goal, not reached yet. ${advice}`;
    else if (goal) words = "Your goal";
    else if (kind === "schedule") words = "Play it as written, or choose your own order";

    if (this.status.textContent !== words) fill(this.status, isWon && icon("yes"), words);
    this.status.classList.toggle("reached", isWon);
    this.why.hidden = hasConditions ? !isWon : !hasEnded;
  }

  private startTrial(): ScheduleView | ExperimentView {
    if (this.lesson.kind === "schedule") return this.startPlay();
    return this.startExperiment();
  }

  private startPlay(): ScheduleView {
    const onState = (state: ScheduleState) => {
      this.judge(playReaches(this.lesson.reached, state), state.ended, "Press Restart.");
    };
    return new ScheduleView(this.simulator, this.progress.setup, { headline: this.headline(), onState });
  }

  private startExperiment(): ExperimentView {
    const { reached, question } = this.lesson;
    const onChange = (finished?: Experiment) => {
      const rows = finished?.summaries().map(({ cells }) => cells) ?? [];
      this.judge(resultsReach(reached, rows), rows.length > 0, "Move a slider.");
      if (finished) this.runs?.keep(finished);
      const hasFeedback = finished !== undefined || this.outcome.hasChildNodes();
      if (hasFeedback && question && this.chosen) {
        fill(this.outcome, feedback(question, this.chosen, this.runs?.changedSettings(this.progress.setup.text)));
      }
      if (!finished) return;

      const missing = missingColumns(reached, rows).map(
        (column) => `The goal needs the column "${column}", which these results lack.`,
      );
      fill(this.problems, ...paragraphs([...this.lesson.problems, ...missing]));
    };

    const head = el("div", { class: "head" }, this.headline(), this.outcome);
    const { progress } = this;
    const view: ExperimentView = new ExperimentView(this.simulator, progress.setup.text, {
      head,
      figure: progress.figure,
      onChange,
      onEdit: (config) => (progress.setup.text = config),
      onShow: () => (progress.figure = view.chosenFigure),
    });
    return view;
  }

  private ending(): HTMLElement {
    const { question, explanation, algorithms } = this.lesson;
    const { setup } = this.progress;
    // Flags of --html can change the algorithm and its options, but not the lesson's words.
    const asked = { ...setupOf(this.source.text), algorithms };
    const runs = this.runs?.card(setup.text) ?? playsCard(this.simulator, asked, setup);

    const text = el("div");
    if (question) {
      text.append(
        el("div", { class: "card" }, el("p", { dir: "auto" }, question.text), feedback(question, this.chosen)),
      );
    }
    text.append(el("div", { class: "explanation" }, ...paragraphs(explanation)));
    if (runs.childElementCount > 1) {
      runs.append(el("p", { class: "note" }, "The answer and the explanation are about the question’s run."));
    }
    return el("div", { class: "columns ending" }, text, runs, this.onwardLinks());
  }

  private onwardLinks(): HTMLElement {
    const { live } = this.lesson;
    const { played } = this;
    const link = (href: string, words: string) => el("a", { class: "card", href }, words, icon("next"));
    const links = el("div", { class: "onward" }, this.next);

    if (played) links.append(link(scheduleAddress(played, "orders"), "Can any order break it?"));
    if (live !== "") links.append(link(`#live=${encodeURIComponent(live)}`, "Watch it run"));

    const save = () => download(this.source.name, new Blob([this.source.text]));
    links.append(button("Download this lesson", save, { id: "download-lesson" }));
    return links;
  }
}

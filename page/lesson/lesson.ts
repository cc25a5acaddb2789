// lesson.ts - one lesson in three stages: the student predicts, tries to reach the goal, and reads the explanation.
import { ExperimentView } from "../experiment/experiment";
import type { NamedText } from "../runtime/embedded";
import type { Experiment, Simulator } from "../runtime/simulator";
import { Game, type ScheduleState } from "../schedule/game";
import { ScheduleView } from "../schedule/schedule";
import { scheduleAddress, setupOf, type ScheduleSetup } from "../ui/address";
import { button, choiceSwitch, download, el, fill, paragraphs, type Child } from "../ui/dom";
import { icon } from "../ui/icon";
import { parseLesson, type Lesson } from "../ui/lesson_file";
import type { View } from "../ui/view";
import { keep, type LessonWork, type Stage, visit } from "../ui/visit";
import { missingColumns, playReaches, resultsReach } from "./lesson_goal";
import { askPrediction, feedback, preview, type Choice } from "./lesson_prediction";
import { ExperimentRuns, playsCard } from "./lesson_runs";

export type LessonSource = NamedText & Partial<Pick<ScheduleSetup, "algorithms" | "options">>;

const STAGES: Stage[] = ["Predict", "Try", "Explain"];

export class LessonView implements View {
  readonly element = el("div", { class: "lesson" });
  readonly chooser = el("div", { id: "stages" });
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
  private readonly work: LessonWork;
  /** Only an experiment has them. */
  private readonly runs: ExperimentRuns | undefined;
  /** It starts when the student first tries, and keeps its state in the other stages. */
  private trial: View | undefined;

  /** `next` is the link to the following lesson. */
  constructor(
    private readonly simulator: Simulator,
    private readonly source: LessonSource,
    private readonly next?: Child,
  ) {
    this.lesson = parseLesson(source.text);
    if (this.lesson.kind === "experiment") this.runs = new ExperimentRuns(simulator, source.text);

    const setup = this.setup();
    const lesson = JSON.stringify(setup);
    const stage = this.lesson.question ? "Predict" : "Try";
    const { work } = visit();
    this.work = work?.lesson === lesson ? work : { lesson, stage, choice: -1, isReached: false, setup };

    this.why.append(icon("next"));
    fill(this.problems, ...paragraphs(this.lesson.problems));
    this.show(this.work.stage);
  }

  onKey(event: KeyboardEvent): void {
    if (this.work.stage === "Try") this.trial?.onKey?.(event);
    else if (/^[a-z]$/i.test(event.key)) {
      const index = event.key.toLowerCase().charCodeAt(0) - "a".charCodeAt(0);
      this.element.querySelectorAll<HTMLElement>(".prediction button")[index]?.click();
    }
  }

  get played(): ScheduleSetup | undefined {
    if (this.lesson.kind !== "schedule") return undefined;
    const { setup } = this.work;
    return this.trial?.played ?? { ...setup, algorithms: setup.algorithms.slice(0, 1) };
  }

  stop(): void {
    this.trial?.stop?.();
    this.runs?.stop();
  }

  private get chosen(): Choice | undefined {
    return this.lesson.question?.choices[this.work.choice];
  }

  /** A late timer must not write into the entry of the next view, so only a lesson on the screen is saved. */
  private save(): void {
    const { work, trial } = this;
    if (trial instanceof ExperimentView) {
      work.setup.text = trial.config;
      work.figure = trial.chosenFigure;
    }
    if (this.element.isConnected) keep({ work });
  }

  /** The lesson as it was handed out. */
  private setup(): ScheduleSetup {
    const { text, algorithms, options = [] } = this.source;
    return { text, algorithms: algorithms?.length ? algorithms : this.lesson.algorithms, options, index: 0 };
  }

  private show(stage: Stage): void {
    this.work.stage = stage;
    this.save();
    const offered = STAGES.filter((each) => each !== "Predict" || this.lesson.question);
    const stages = offered.map((each) => [each, each] as const);
    fill(
      this.chooser,
      choiceSwitch("Stage of the lesson", stages, stage, (each) => {
        this.enter(each);
      }),
    );

    if (stage === "Try") {
      this.trial ??= this.startTrial();
      fill(this.element, this.problems, this.trial.element);
      return;
    }

    const title = el("div", { class: "head" }, el("h1", { dir: "auto" }, this.lesson.title || this.source.name));
    fill(this.element, this.problems, title, stage === "Predict" ? this.opening() : this.ending());
  }

  private enter(stage: Stage): void {
    this.show(stage);
    const headline = this.element.querySelector("h1");
    headline?.setAttribute("tabindex", "-1");
    headline?.focus();
    scrollTo(0, 0);
  }

  private opening(): HTMLElement {
    const { kind, situation, question, goal } = this.lesson;
    const script = kind === "schedule" && new Game(this.simulator, this.setup()).script;
    const prediction =
      question &&
      askPrediction(question, this.chosen, (choice) => {
        this.work.choice = question.choices.indexOf(choice);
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
    this.work.isReached ||= hasConditions && isReached;
    const isWon = this.work.isReached;
    this.save();

    let words = "";
    if (isWon) words = " Goal reached";
    else if (hasEnded && hasConditions) words = `Your goal, not reached yet. ${advice}`;
    else if (goal) words = "Your goal";
    else if (kind === "schedule") words = "Play it as written, or choose your own order";

    if (this.status.textContent !== words) fill(this.status, isWon && icon("yes"), words);
    this.status.classList.toggle("reached", isWon);
    this.why.hidden = hasConditions ? !isWon : !hasEnded;
  }

  private startTrial(): View {
    if (this.lesson.kind === "schedule") return this.startPlay();
    return this.startExperiment();
  }

  private startPlay(): View {
    const onState = (state: ScheduleState) => {
      this.judge(playReaches(this.lesson.reached, state), state.ended, "Press Restart.");
    };
    return new ScheduleView(this.simulator, this.work.setup, { headline: this.headline(), onState });
  }

  private startExperiment(): View {
    const { reached, question } = this.lesson;
    const onChange = (finished?: Experiment) => {
      const rows = finished?.summaries().map(({ cells }) => cells) ?? [];
      this.judge(resultsReach(reached, rows), rows.length > 0, "Move a slider.");
      if (finished) this.runs?.keep(finished);
      const hasFeedback = finished !== undefined || this.outcome.hasChildNodes();
      if (hasFeedback && question && this.chosen) {
        fill(this.outcome, feedback(question, this.chosen, this.runs?.changedSettings(this.work.setup.text)));
      }
      if (!finished) return;

      const missing = missingColumns(reached, rows).map(
        (column) => `The goal needs the column "${column}", which these results lack.`,
      );
      fill(this.problems, ...paragraphs([...this.lesson.problems, ...missing]));
    };

    const head = el("div", { class: "head" }, this.headline(), this.outcome);
    const { setup, figure } = this.work;
    const onShow = () => this.save();
    return new ExperimentView(this.simulator, setup.text, { isGiven: true, head, figure, onChange, onShow });
  }

  private ending(): HTMLElement {
    const { question, explanation, algorithms } = this.lesson;
    const { setup } = this.work;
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

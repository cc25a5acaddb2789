// lesson.ts - one lesson: the question, the prediction, the run and the explanation, in this order.
import type { ScheduleSetup } from "./ui/address";
import { button, download, el, fill, paragraphs, type Child } from "./ui/dom";
import type { NamedText } from "./runtime/embedded";
import { ExperimentView } from "./experiment/experiment";
import { parseLesson, type Lesson } from "./ui/lesson_file";
import { askPrediction } from "./ui/prediction";
import { ScheduleView } from "./schedule/schedule";
import type { Simulator } from "./runtime/simulator";
import type { View } from "./ui/view";

export type LessonSource = NamedText & Partial<Pick<ScheduleSetup, "algorithms" | "options">>;

function explanation(texts: string[]): Child {
  return texts.length > 0 && el("section", { class: "explanation" }, el("h2", {}, "Explanation"), ...paragraphs(texts));
}

export class LessonView implements View {
  readonly element = el("div");
  stop?: () => void;
  private readonly lesson: Lesson;
  private readonly setup: ScheduleSetup;
  private readonly body = el("div", { tabindex: -1 });
  private schedule: ScheduleView | undefined;

  /** `next` is the link to the following lesson. */
  constructor(
    private readonly simulator: Simulator,
    { name, text, algorithms, options = [] }: LessonSource,
    next?: Child,
  ) {
    this.lesson = parseLesson(text);
    const { title, situation, question, problems } = this.lesson;
    this.setup = {
      text,
      algorithms: algorithms?.length ? algorithms : this.lesson.algorithms,
      options,
      index: 0,
    };
    const save = button(
      "Download this lesson",
      () => {
        download(name, new Blob([this.setup.text]));
      },
      { id: "download-lesson" },
    );
    fill(
      this.element,
      el("h1", { dir: "auto" }, title || name),
      ...problems.map((problem) => el("p", { class: "problem" }, problem)),
      this.body,
      el("div", { class: "bar onward" }, save, next),
    );
    if (question) {
      const prediction = askPrediction(question, (feedback) => {
        this.run(feedback);
      });
      fill(this.body, el("div", { class: "opening" }, el("div", {}, ...paragraphs(situation), prediction)));
    } else {
      this.run();
    }
  }

  onKey(event: KeyboardEvent): void {
    this.schedule?.onKey(event);
  }

  private run(feedback?: HTMLElement): void {
    const { situation, kind } = this.lesson;
    fill(
      this.body,
      situation.length > 0 &&
        el(
          "details",
          { class: "situation", open: !feedback },
          el("summary", {}, "The situation"),
          ...paragraphs(situation),
        ),
    );
    if (kind === "schedule") this.runSchedule(feedback);
    else this.runExperiment(feedback);
    if (feedback) scrollTo(0, 0);
  }

  private runSchedule(feedback?: HTMLElement): void {
    const { setup, lesson } = this;
    const [algorithm = "2pl"] = lesson.algorithms;
    const isChanged = () => setup.text !== lesson.text || setup.algorithms[0] !== algorithm || setup.options.length > 0;
    const note = el("p", { class: "note" }, `The question is about the original schedule under ${algorithm}.`);
    this.schedule = new ScheduleView(this.simulator, setup, {
      explanation: () => el("div", {}, isChanged() && note, feedback, explanation(lesson.explanation)),
    });
    this.body.append(this.schedule.element);
  }

  private runExperiment(feedback?: HTMLElement): void {
    const root = el("div");
    const ending = el("div", { hidden: true }, feedback, explanation(this.lesson.explanation));
    this.body.append(root, ending);
    this.body.focus();
    const onDone = () => (ending.hidden = false);
    const view = new ExperimentView(this.simulator, this.lesson.text, { head: el("div"), onDone });
    root.append(view.element);
    this.stop = view.stop.bind(view);
  }
}

// lesson_list.ts - the lessons in their order, and a field that opens a lecturer's own file.
import { lessonAddress } from "../ui/address";
import { el } from "../ui/dom";
import { lessons, type NamedText } from "../runtime/embedded";
import { icon } from "../ui/icon";
import { LessonView } from "./lesson";
import { decodeLesson, parseLesson } from "../ui/lesson_file";
import { isBegun, progressOf } from "./lesson_progress";
import type { Simulator } from "../runtime/simulator";
import type { View } from "../ui/view";
import { work } from "../ui/work";

const BYTES_MAX = 1_000_000;

function stem({ name }: NamedText): string {
  return name.replace(/\.\w+$/, "");
}

function progressMark(file: NamedText): HTMLElement | undefined {
  if (!isBegun(file)) return undefined;
  if (progressOf(file).isFinished) return el("small", { class: "progress finished" }, icon("yes"), " Finished");
  return el("small", { class: "progress" }, "Begun");
}

/** `name` is the lesson's name in its address. */
function card(file: NamedText, name: string, label: string): HTMLElement {
  const { title, kind } = parseLesson(file.text);
  return el(
    "li",
    {},
    el(
      "a",
      { class: "card", href: lessonAddress(name) },
      el("small", {}, `${label} · ${kind === "schedule" ? "you are the scheduler" : "experiment"}`),
      el("span", { dir: "auto" }, title),
      progressMark(file),
    ),
  );
}

/** Returns the file, or a message that says why it cannot be used. */
async function read(file: File): Promise<NamedText | string> {
  const { name, size } = file;
  if (size > BYTES_MAX) return `${name} is larger than 1 MB. Choose a lesson, SQL, a schedule or a config.`;

  const bytes = await file.arrayBuffer().catch(() => undefined);
  if (!bytes) return `${name} could not be read. Choose it again.`;
  const text = decodeLesson(new Uint8Array(bytes));
  return text === undefined ? `${name} is not UTF-8 text. Save it as plain text in UTF-8.` : { name, text };
}

function opener(onOpen: (file: NamedText) => void): HTMLElement {
  const input = el("input", {
    id: "open-lesson",
    type: "file",
    "aria-label": "Open a lesson file",
  });
  const problem = el("p", { class: "problem", role: "alert" });
  input.addEventListener("change", () => {
    const file = input.files?.[0];
    if (!file) return;
    void read(file).then((result) => {
      input.value = "";
      if (typeof result === "string") problem.textContent = result;
      else onOpen(result);
    });
  });

  return el(
    "section",
    {},
    el("h2", {}, "Your own lesson"),
    el("p", {}, "A lesson is one text file. Download a lesson, change it, and open it here."),
    input,
    problem,
    work.files.length > 0 && el("ol", {}, ...work.files.map((file) => card(file, file.name, file.name))),
  );
}

export function lessonList(onOpen: (file: NamedText) => void, problem?: string): View {
  return {
    element: el(
      "div",
      { class: "lessons" },
      el(
        "div",
        { class: "head" },
        el("h1", {}, "What happens when transactions run at the same time?"),
        el("p", {}, "Predict it, then make it happen."),
      ),
      problem && el("p", { class: "problem" }, problem),
      el("ol", {}, ...lessons.map((file, index) => card(file, stem(file), `Lesson ${index + 1}`))),
      opener(onOpen),
    ),
  };
}

export function builtInLesson(simulator: Simulator, name: string): View | undefined {
  const index = lessons.findIndex((file) => stem(file) === name);
  const file = lessons[index];
  const next = lessons[index + 1];

  const link = el(
    "a",
    { id: "next-lesson", class: "card", href: next ? lessonAddress(stem(next)) : "#schedule" },
    next ? el("span", {}, el("small", {}, "Next lesson"), parseLesson(next.text).title) : "Write your own SQL",
    icon("next"),
  );
  return file && new LessonView(simulator, file, link);
}

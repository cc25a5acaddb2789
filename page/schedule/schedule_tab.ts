// schedule_tab.ts - the scheduler outside a lesson, with examples, a download and an address that follows the clicks.
import { schedules, sqlExamples, type NamedText } from "../runtime/embedded";
import type { Simulator } from "../runtime/simulator";
import { scheduleAddress, type ScheduleSetup, setupOf } from "../ui/address";
import { button, download, el, fill, paragraphs } from "../ui/dom";
import { parseLesson } from "../ui/lesson_file";
import type { View } from "../ui/view";
import { ScheduleView } from "./schedule";
import { withFullStop } from "./schedule_sentence";

const FIRST = "last_seat.sql";

/** An example without its expectations and commands. */
const shortened = (text = "") => text.replace(/^#\s+(expect|ccsim) .*\n/gm, "");

function examples(): HTMLSelectElement {
  const group = (label: string, files: NamedText[]) =>
    el(
      "optgroup",
      { label },
      ...files.map((file) => {
        const words = file.name.replace(/\.\w+$/, "").replaceAll("_", " ");
        return el("option", { value: shortened(file.text), title: parseLesson(file.text).title }, words);
      }),
    );

  return el(
    "select",
    { id: "examples", "aria-label": "Example" },
    el("option", { value: "", hidden: true }, "Examples"),
    group("SQL", sqlExamples),
    group("Short notation", schedules),
  );
}

function linkButton(setup: ScheduleSetup, status: HTMLElement): HTMLElement {
  const copy = async () => {
    history.replaceState(null, "", scheduleAddress(setup));
    try {
      await navigator.clipboard.writeText(location.href);
      status.textContent = "The link is copied.";
    } catch {
      status.textContent = "The browser did not allow copying. Copy the link from the address bar.";
    }
    if (location.protocol === "file:")
      status.append(" It works only on this computer. To hand out the schedule, use ccsim play --html.");
  };
  return button("Copy link", () => void copy(), { id: "copy-link" });
}

export function scheduleTab(
  simulator: Simulator,
  setup = setupOf(shortened(sqlExamples.find(({ name }) => name === FIRST)?.text)),
): View {
  const headline = el("h1", { dir: "auto" });
  const status = el("span", { role: "status" });
  const chooser = examples();

  const onState = () => {
    const { goal, title } = parseLesson(setup.text);
    if (goal) fill(headline, el("b", {}, "Your goal:"), ` ${withFullStop(goal)}`);
    else fill(headline, title || "You are the scheduler");
    headline.classList.toggle("long", headline.textContent.length > 48);

    status.textContent = "";
    chooser.value = setup.text;
    if (chooser.selectedIndex < 0) chooser.selectedIndex = 0;
    if (headline.isConnected) history.replaceState(null, "", scheduleAddress(setup));
  };
  const explanation = () => {
    const texts = parseLesson(setup.text).explanation;
    return texts.length > 0 && el("div", { class: "explanation" }, el("h2", {}, "Explanation"), ...paragraphs(texts));
  };

  const view = new ScheduleView(simulator, setup, { headline, onState, explanation });
  chooser.addEventListener("change", () => {
    Object.assign(setup, setupOf(chooser.value), { order: undefined });
    view.reload();
  });

  const save = button(
    "Download",
    () => {
      download(simulator.sqlAlgorithm(setup.text) ? "sessions.sql" : "schedule.txt", new Blob([setup.text]));
    },
    { id: "download-schedule" },
  );
  view.editor.element.append(el("div", { class: "bar" }, save, linkButton(setup, status), status));

  return {
    element: view.element,
    chooser,
    get played() {
      return view.played;
    },
    onKey: (event) => {
      view.onKey(event);
    },
  };
}

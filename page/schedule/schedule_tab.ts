// schedule_tab.ts - the scheduler outside a lesson, with examples, a download and an address that follows the clicks.
import { schedules, sqlExamples, type NamedText } from "../runtime/embedded";
import type { Simulator } from "../runtime/simulator";
import { scheduleAddress, setupOf } from "../ui/address";
import { button, download, el, fill, paragraphs } from "../ui/dom";
import { parseLesson } from "../ui/lesson_file";
import { linkButton } from "../ui/link_button";
import type { View } from "../ui/view";
import { showAddress } from "../ui/visit";
import { ScheduleView } from "./schedule";
import { withFullStop } from "./schedule_sentence";

const FIRST = "last_seat.sql";

/** What "Your own SQL" begins with. */
const OWN_SQL = `-- Your own SQL
--
-- Write the tables first, then each statement behind the name of its session.
CREATE TABLE account (id int PRIMARY KEY, balance int);
INSERT INTO account VALUES (1, 100);

Alice: BEGIN;
Alice: UPDATE account SET balance = balance - 30 WHERE id = 1;
Bob:   SELECT balance FROM account WHERE id = 1;
Alice: COMMIT;
`;

/** An example without its expectations and commands. */
const shortened = (text = "") => text.replace(/^#\s+(expect|ccsim) .*\n/gm, "");

function examples(own: HTMLOptionElement): HTMLSelectElement {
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
    own,
    group("SQL", sqlExamples),
    group("Short notation", schedules),
  );
}

export function scheduleTab(
  simulator: Simulator,
  setup = setupOf(shortened(sqlExamples.find(({ name }) => name === FIRST)?.text)),
): View {
  const headline = el("h1", { dir: "auto" });
  const status = el("span", { role: "status" });
  const own = el("option", { value: OWN_SQL }, "Your own SQL");
  const chooser = examples(own);

  const onState = () => {
    const { goal, title } = parseLesson(setup.text);
    if (goal) fill(headline, el("b", {}, "Your goal:"), ` ${withFullStop(goal)}`);
    else fill(headline, title || "You are the scheduler");
    headline.classList.toggle("long", headline.textContent.length > 48);

    status.textContent = "";
    // "Your own SQL" keeps the latest SQL that is no example, so a look at an example does not lose it.
    const isListed = Array.from(chooser.options).some(({ value }) => value === setup.text);
    if (!isListed && simulator.sqlAlgorithm(setup.text)) own.value = setup.text;
    chooser.value = setup.text;
    if (chooser.selectedIndex < 0) chooser.selectedIndex = 0;
    if (headline.isConnected) showAddress(scheduleAddress(setup));
  };
  const explanation = () => {
    const texts = parseLesson(setup.text).explanation;
    return texts.length > 0 && el("div", { class: "explanation" }, el("h2", {}, "Explanation"), ...paragraphs(texts));
  };

  const view = new ScheduleView(simulator, setup, { headline, onState, explanation });
  chooser.addEventListener("change", () => {
    Object.assign(setup, setupOf(chooser.value), { order: undefined });
    view.reload();
    if (own.selected) view.editor.openForPasting();
  });

  const save = button(
    "Download",
    () => {
      download(simulator.sqlAlgorithm(setup.text) ? "sessions.sql" : "schedule.txt", new Blob([setup.text]));
    },
    { id: "download-schedule" },
  );
  const copy = linkButton(status, "ccsim play --html", () => {
    showAddress(scheduleAddress(setup));
    return undefined;
  });
  view.editor.element.append(el("div", { class: "bar" }, save, copy, status));

  return {
    element: view.element,
    chooser,
    get played() {
      return view.played;
    },
    get address() {
      return scheduleAddress(setup);
    },
    onKey: (event) => {
      view.onKey(event);
    },
  };
}

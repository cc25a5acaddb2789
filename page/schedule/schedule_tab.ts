// schedule_tab.ts - the scheduler outside a lesson, with the student's own texts, the examples, a download and an address
// that follows the clicks.
import { schedules, sqlExamples, type NamedText } from "../runtime/embedded";
import type { Simulator } from "../runtime/simulator";
import { scheduleAddress, setupOf, type ScheduleSetup } from "../ui/address";
import { button, download, el, fill, paragraphs } from "../ui/dom";
import { Drafts } from "../ui/drafts";
import { parseLesson } from "../ui/lesson_file";
import { linkButton } from "../ui/link_button";
import type { View } from "../ui/view";
import { work } from "../ui/work";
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

/** The value of each option is its text. */
function exampleGroup(label: string, files: NamedText[]): HTMLElement {
  const options = files.map(({ name, text }) => {
    const words = name.replace(/\.\w+$/, "").replaceAll("_", " ");
    return el("option", { value: shortened(text), title: parseLesson(text).title }, words);
  });
  return el("optgroup", { label }, ...options);
}

function ownOption({ text }: ScheduleSetup, number: number): HTMLOptionElement {
  const words = number === 0 ? "Your own SQL" : `Your text ${number + 1}`;
  return el("option", { value: `own ${number}`, title: parseLesson(text).title }, words);
}

function explanationOf({ text }: ScheduleSetup): HTMLElement | false {
  const texts = parseLesson(text).explanation;
  return texts.length > 0 && el("div", { class: "explanation" }, el("h2", {}, "Explanation"), ...paragraphs(texts));
}

export class ScheduleTab implements View {
  readonly element = el("div");
  readonly chooser = el("select", { id: "examples", "aria-label": "Example" });
  private readonly drafts: Drafts<ScheduleSetup>;
  /** The setup of an address that names none. */
  private readonly usual: ScheduleSetup;
  private readonly examples = [exampleGroup("SQL", sqlExamples), exampleGroup("Short notation", schedules)];
  private readonly headline = el("h1", { dir: "auto" });
  private readonly status = el("span", { role: "status" });
  private view: ScheduleView;

  /** `handout` is what `ccsim play --html` has put into the page. `linked` comes from the address. */
  constructor(
    private readonly simulator: Simulator,
    private readonly handout?: ScheduleSetup,
    linked?: ScheduleSetup,
  ) {
    const first = setupOf(shortened(sqlExamples.find(({ name }) => name === FIRST)?.text));
    this.usual = handout ?? first;
    this.drafts = new Drafts(work.schedules, this.usual);
    // The address lacks the answer to "Who is aborted?", so the kept setup is the better one after a reload.
    const isKept = linked && scheduleAddress(linked) === scheduleAddress(this.drafts.shown);
    this.drafts.open(isKept ? this.drafts.shown : linked);

    this.view = this.start();
    this.chooser.addEventListener("change", () => this.choose());
  }

  get played(): ScheduleSetup {
    return this.view.played;
  }

  onKey(event: KeyboardEvent): void {
    this.view.onKey(event);
  }

  stop(): void {
    this.view.editor.stop();
  }

  private choose(): void {
    const { value } = this.chooser;
    const own = this.drafts.own.find((_, number) => value === `own ${number}`);
    const given = value === this.handout?.text ? { ...this.handout } : setupOf(value);
    const wasEditing = !this.view.editor.element.hidden;

    this.stop();
    this.drafts.choose(own ?? given);
    this.view = this.start();
    if (wasEditing || own) this.view.editor.element.hidden = false;
    // An own text is never selected, because the next paste would replace it.
    if (value === OWN_SQL) this.view.editor.openForPasting();
  }

  private start(): ScheduleView {
    const { simulator, drafts, headline, status } = this;
    const setup = drafts.shown;
    const view = new ScheduleView(simulator, setup, {
      headline,
      onEdit: () => drafts.adopt(),
      onState: () => this.showState(),
      explanation: () => explanationOf(setup),
    });

    const save = () => {
      download(simulator.sqlAlgorithm(setup.text) ? "sessions.sql" : "schedule.txt", new Blob([setup.text]));
    };
    const copy = linkButton(status, "ccsim play --html", () => {
      drafts.showAddress(scheduleAddress(setup));
      return undefined;
    });
    view.editor.element.append(
      el("div", { class: "bar" }, button("Download", save, { id: "download-schedule" }), copy, status),
    );
    fill(this.element, view.element);
    return view;
  }

  private showState(): void {
    const { headline, drafts } = this;
    const { goal, title } = parseLesson(drafts.shown.text);
    if (goal) fill(headline, el("b", {}, "Your goal:"), ` ${withFullStop(goal)}`);
    else fill(headline, title || "You are the scheduler");
    headline.classList.toggle("long", headline.textContent.length > 48);

    this.status.textContent = "";
    this.showMenu();
    const address = scheduleAddress(drafts.shown);
    drafts.showAddress(address === scheduleAddress(this.usual) ? "#schedule" : address);
  }

  private showMenu(): void {
    const { chooser, handout } = this;
    const { own, entry, shown } = this.drafts;
    fill(
      chooser,
      el("option", { value: "", hidden: true }, "Examples"),
      ...own.map(ownOption),
      el("option", { value: OWN_SQL }, own.length === 0 ? "Your own SQL" : "New SQL"),
      handout && el("option", { value: handout.text }, "The handout"),
      ...this.examples,
    );
    chooser.value = entry < 0 ? shown.text : `own ${entry}`;
    if (chooser.selectedIndex < 0) chooser.selectedIndex = 0;
  }
}

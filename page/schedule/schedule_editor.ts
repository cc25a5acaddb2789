// schedule_editor.ts - SQL or a schedule with its mistakes underlined, and the algorithms' options.
import type { ScheduleSetup } from "../ui/address";
import { button, el, fill } from "../ui/dom";
import { rangeOf, splitAtMistakes } from "./schedule_marks";
import type { Mistake } from "../runtime/simulator";

const TYPING_PAUSE_MS = 200;
const NOTATION = [
  ["init x=10 y=20", "the rows at the start"],
  ["r1(x)", "T1 reads x"],
  ["u1(x)", "T1 reads x FOR UPDATE"],
  ["w1(x,5)", "T1 sets x to 5"],
  ["w1(x,$x+1)", "T1 writes the value that it read, plus 1"],
  ["w1(x,+=1)", "T1 adds 1 in one statement"],
  ["i1(z,7) d1(z)", "T1 inserts z and deletes it"],
  ["pred P: v>10", "defines the predicate P"],
  ["q1(P)", "T1 reads the rows that match P"],
  ["c1 a2", "T1 commits, and T2 rolls back"],
  ["S1(x) IX2(t) U1(x)", "lock requests, and an unlock"],
  ["# text", "a comment; the first one is the title"],
];

const SQL = [
  ["CREATE TABLE ...; INSERT ...;", "the set-up comes first"],
  ["Alice: UPDATE ...;", "a statement of the session Alice"],
  ["-- session Bob", "the statements below belong to Bob"],
  ["SELECT n FROM t \\gset", "keeps the result in the variable :n"],
  ["\\if :n > 0 ... \\endif", "runs the statements between them only if the condition holds"],
  ["-- invariant NAME: SELECT ...", "must be true after each commit"],
  ["-- broken: TEXT", "below an invariant: the verdict if it is broken"],
  ["-- goal: TEXT", "among the first comments: the headline"],
];

function help(title: string, entries: string[][]): HTMLElement {
  const rows = entries.map(([code, meaning]) =>
    el("tr", {}, el("th", { scope: "row" }, el("code", {}, code)), el("td", {}, meaning)),
  );
  return el("details", {}, el("summary", {}, title), el("table", {}, ...rows));
}

export function describeMistake({ line, sentence }: Mistake): string {
  return line > 0 ? `Line ${line}: ${sentence}` : sentence;
}

/** Whether the edit replaces several lines or most of the text, as pasting does. */
function isNewText(before: string, after: string): boolean {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start++;
  let end = 0;
  while (start + end < shorter && before.at(-1 - end) === after.at(-1 - end)) end++;

  const removed = before.slice(start, before.length - end).trim();
  return removed.includes("\n") || removed.length > before.length / 2;
}

interface EditorHooks {
  /** Called at once at each edit. */
  onEdit: (() => void) | undefined;
  /** Called after a pause in typing. */
  onPause: () => void;
}

export class Editor {
  readonly element: HTMLElement;
  private readonly area = el("textarea", {
    id: "editor",
    spellcheck: "false",
    autocapitalize: "off",
    "aria-label": "SQL or schedule",
    "aria-describedby": "mistakes",
  });
  private readonly options = el("input", {
    id: "options",
    type: "text",
    autocapitalize: "off",
    placeholder: "such as victim=oldest",
  });
  private readonly marks = el("pre", { "aria-hidden": "true" });
  private readonly messages = el("div", { id: "mistakes", role: "status" });
  private timer = 0;

  /** Edits `setup` in place. `opener` gets the focus back. */
  constructor(
    private readonly setup: ScheduleSetup,
    { onEdit, onPause }: EditorHooks,
    private readonly opener: HTMLElement,
  ) {
    this.element = el(
      "div",
      { id: "edit", class: "card", hidden: true },
      el("div", { class: "sheet" }, el("div", { class: "editor" }, this.marks, this.area)),
      this.messages,
      el(
        "div",
        { class: "bar note" },
        el("label", { class: "field" }, "Options", this.options),
        help("SQL", SQL),
        help("Short notation", NOTATION),
        button("Close the editor", () => this.close(), { id: "close-editor", title: "Escape" }),
      ),
    );

    this.element.addEventListener("keydown", ({ key }) => {
      if (key === "Escape") this.close();
    });

    this.element.addEventListener("input", () => {
      // A small edit replays the clicks, so that the student sees its effect. Another text begins without clicks.
      if (isNewText(setup.text.replace(/\r\n?/g, "\n"), this.area.value)) setup.order = undefined;
      setup.text = this.area.value;
      setup.options = this.options.value
        .replace(/\s*=\s*/g, "=")
        .split(/[\s,]+/)
        .filter(Boolean);
      this.underline([]);
      onEdit?.();
      this.stop();
      this.timer = window.setTimeout(onPause, TYPING_PAUSE_MS);
    });
  }

  /** A discarded editor must not report its pause. */
  stop(): void {
    clearTimeout(this.timer);
  }

  toggle(): void {
    this.element.hidden = !this.element.hidden;
    this.area.focus();
  }

  close(): void {
    const hadFocus = this.element.contains(document.activeElement);
    this.element.hidden = true;
    if (hadFocus) this.opener.focus({ preventScroll: true });
  }

  /** Selects the whole text, so that pasting replaces it. */
  openForPasting(): void {
    this.element.hidden = false;
    this.area.focus();
    this.area.select();
  }

  /** A mistake opens the editor. */
  show(mistakes: Mistake[]): void {
    if (this.area.value !== this.setup.text) this.area.value = this.setup.text;
    if (document.activeElement !== this.options) this.options.value = this.setup.options.join(" ");
    this.underline(mistakes);
    this.area.setAttribute("aria-invalid", String(mistakes.length > 0));
    fill(this.messages, ...mistakes.map((mistake) => this.message(mistake)));
    if (mistakes.length > 0) this.element.hidden = false;
  }

  private underline(mistakes: Mistake[]): void {
    const pieces = splitAtMistakes(this.area.value, mistakes);
    fill(this.marks, ...pieces.map((piece, index) => (index % 2 === 1 ? el("mark", {}, piece) : piece)), "\n");
  }

  private message(mistake: Mistake): HTMLElement {
    const range = rangeOf(this.area.value, mistake);
    if (!range) return el("p", { class: "problem" }, mistake.sentence);
    return button(describeMistake(mistake), () => {
      this.area.setSelectionRange(...range);
      this.area.focus();
    });
  }
}

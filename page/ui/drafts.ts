// drafts.ts - chooses the text that a tab shows, and never loses a text of the student.
//
// 1. An own text changes only while it is shown and the student edits it.
// 2. Any other text, such as an example or that of a link, becomes a further own text with its first edit.
// 3. No own text is removed.
import { keep, pushAddress, visit } from "./visit";
import type { Texts } from "./work";

export class Drafts<Setup extends { text: string }> {
  /** The tab's view edits it in place. */
  shown: Setup;
  /** The place of the own text that the shown setup repeats, or -1. "All orders" links to it with other settings. */
  private repeated = -1;

  /** `usual` is shown until the student chooses another text. */
  constructor(
    private readonly texts: Texts<Setup>,
    private readonly usual: Setup,
  ) {
    this.shown = texts.shown ?? { ...usual };
  }

  get own(): readonly Setup[] {
    return this.texts.own;
  }

  /** The place of the shown text among the own texts, or -1. */
  get number(): number {
    return this.own.indexOf(this.shown);
  }

  /** The place of the own text that is shown, perhaps with other settings, or -1. */
  get entry(): number {
    return this.number >= 0 ? this.number : this.repeated;
  }

  /** Shows the text of the current entry. An entry that has shown an own text shows its latest state, because the
   * address can be older. */
  open(linked?: Setup): void {
    const { draft } = visit();
    // In a new entry, the tab's bare address returns to the latest text. In an old entry, it names the usual text.
    const unnamed = draft === undefined ? this.shown : { ...this.usual };
    this.show(this.own[draft ?? -1] ?? linked ?? unnamed);
  }

  /** The Back button returns to the text before, even if no menu lists it. */
  choose(setup: Setup): void {
    pushAddress(location.href);
    this.show(setup);
  }

  /** Call it at each edit of the shown text. */
  adopt(): void {
    if (this.number >= 0) return;
    if (this.repeated >= 0) this.texts.own[this.repeated] = this.shown;
    else this.texts.own.push(this.shown);
    keep({ draft: this.number });
  }

  /** Lets the current entry name the shown text. */
  showAddress(address: string): void {
    keep({ draft: this.number }, address);
  }

  private show(setup: Setup): void {
    this.shown = setup;
    this.texts.shown = setup;
    this.repeated = this.own.findIndex(({ text }) => text === setup.text);
  }
}

// caption_bar.ts - shows a caption above the lanes, with the button that leads on.
import { lessonAddress } from "../ui/address";
import { button, el, fill } from "../ui/dom";
import type { Caption } from "./captions";

const FIRST_LESSON = "01_last_seat";

export class CaptionBar {
  readonly element: HTMLElement;
  private readonly words = el("p", { id: "caption", role: "status" });
  /** One button serves all captions, so it keeps the keyboard focus. */
  private readonly next: HTMLElement;
  private nextClients: number | undefined;

  constructor(onClients: (clients: number) => void) {
    const goOn = () => {
      if (this.nextClients === undefined) location.hash = lessonAddress(FIRST_LESSON);
      else onClients(this.nextClients);
    };
    this.next = button("", goOn, { id: "next-caption", class: "primary" });
    this.element = el("div", { class: "caption-bar" }, this.words, this.next);
  }

  show({ pieces, nextClients }: Caption): void {
    this.nextClients = nextClients;
    this.next.textContent = nextClients === undefined ? "Next: lesson\u00a01" : `Next: ${nextClients}\u00a0clients`;

    // A screen reader would repeat words that are set again.
    if (this.words.textContent === pieces.join("")) return;
    fill(this.words, ...pieces.map((piece, index) => (index % 2 === 1 ? el("b", {}, piece) : piece)));
  }
}

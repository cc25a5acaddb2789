// algorithm_menu.ts - a menu with the algorithms of a usual course. "More" adds the others.
import type { Algorithm } from "../runtime/simulator";
import { el, fill } from "./dom";

export const USUAL = [
  "none",
  "2pl",
  "wait-die",
  "wound-wait",
  "escrow",
  "to",
  "occ",
  "si",
  "ssi",
  "postgres",
  "mysql",
  "sqlserver",
  "oracle",
];

export class AlgorithmMenu {
  readonly element: HTMLSelectElement;
  private showsAll = false;
  private chosen = "";

  /** `action` is a last entry that is no algorithm. */
  constructor(
    label: string,
    private algorithms: readonly Algorithm[],
    onChoose: (name: string) => void,
    private readonly action?: HTMLOptionElement,
  ) {
    const menu = el("select", { "aria-label": label });
    this.element = menu;
    menu.addEventListener("change", (event) => {
      if (menu.value !== "more") {
        onChoose(menu.value);
        return;
      }

      event.stopPropagation(); // nothing is chosen yet, so the menu keeps the focus
      this.showsAll = true;
      this.list();
      if ("showPicker" in menu && navigator.userActivation.isActive) menu.showPicker();
    });
    this.list();
  }

  show(chosen: string, algorithms = this.algorithms): void {
    const isNew = algorithms !== this.algorithms;
    this.algorithms = algorithms;
    this.chosen = chosen;
    this.element.value = chosen;
    if (isNew || this.element.value !== chosen) this.list();
  }

  private list(): void {
    const { algorithms, chosen } = this;
    const showsAll = this.showsAll || algorithms.length <= USUAL.length;
    const shown = algorithms.filter(({ name }) => showsAll || USUAL.includes(name) || name === chosen);

    const group = (label: string, isEngine: boolean) => {
      const options = shown
        .filter(({ engine }) => engine === isEngine)
        .map(({ name, title, legend, levels, summary }) =>
          el("option", { value: name, title: summary }, levels.length > 0 ? title : legend),
        );
      return options.length > 0 && el("optgroup", { label }, ...options);
    };

    const more = shown.length < algorithms.length && el("option", { value: "more" }, "More…");
    const databases = group("Databases", /* isEngine */ true);
    const textbook = group("Textbook algorithms", /* isEngine */ false);
    fill(this.element, databases, textbook, more, this.action);
    this.element.value = chosen;
  }
}

// dom.ts - builds elements. A string always becomes a text node, so a user's text is never read as markup.

export type Child = Node | string | false | undefined;
type Attributes = Record<string, string | number | boolean | undefined>;

/** Replaces the children. `false` and `undefined` are left out. */
export function fill<T extends Element>(parent: T, ...children: Child[]): T {
  parent.replaceChildren(...children.filter((child) => child !== false && child !== undefined));
  return parent;
}

function build<T extends Element>(element: T, attributes: Attributes, children: Child[]): T {
  for (const [name, value] of Object.entries(attributes)) {
    if (value !== false && value !== undefined) element.setAttribute(name, value === true ? "" : String(value));
  }
  return fill(element, ...children);
}

export function el<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Attributes = {},
  ...children: Child[]
): HTMLElementTagNameMap[Tag] {
  return build(document.createElement(tag), attributes, children);
}

export function svg(tag: string, attributes: Attributes = {}, ...children: Child[]): SVGElement {
  return build(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

export function button(label: string, action: () => void, attributes: Attributes = {}): HTMLButtonElement {
  const element = el("button", { type: "button", ...attributes }, label);
  element.addEventListener("click", action);
  return element;
}

export function paragraphs(texts: readonly string[]): HTMLElement[] {
  return texts.map((text) => el("p", { dir: "auto" }, text));
}

/** A frame in which a wide table scrolls sideways, also by keyboard. */
export function scroller(label: string, ...children: Child[]): HTMLElement {
  return el("div", { class: "scroller", role: "group", "aria-label": label, tabindex: 0 }, ...children);
}

export function download(name: string, blob: Blob): void {
  const href = URL.createObjectURL(blob);
  el("a", { href, download: name }).click();
  // The browser reads the blob after the click has returned.
  setTimeout(() => {
    URL.revokeObjectURL(href);
  }, 60_000);
}

/** A row of buttons of which one is pressed. `choices` pairs each value with its label. */
export function choiceSwitch<T>(
  label: string,
  choices: readonly (readonly [T, string])[],
  chosen: T,
  onChoice: (value: T) => void,
): HTMLElement {
  const buttons = choices.map(([value, text], index) =>
    button(
      text,
      () => {
        for (const [other, element] of buttons.entries()) element.ariaPressed = String(other === index);
        onChoice(value);
      },
      { "aria-pressed": String(value === chosen) },
    ),
  );
  return el("div", { class: "switch", role: "group", "aria-label": label }, ...buttons);
}

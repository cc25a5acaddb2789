// menu_focus.ts - takes the focus from a menu after a choice, so that the next key acts on the view and not on the menu.

const OPENING_KEYS = ["Enter", " ", "F4"];

/** `hasKeys` says whether the current view has keys of its own. */
export function releaseMenus(hasKeys: () => boolean): void {
  // Each arrow key in a closed menu is a choice. That menu keeps the focus, so that the keys can reach every entry.
  let isBrowsing = false;
  addEventListener("keydown", ({ target, key, altKey }) => {
    isBrowsing = target instanceof HTMLSelectElement && !altKey && !OPENING_KEYS.includes(key);
  });
  for (const type of ["pointerdown", "focusin"]) addEventListener(type, () => (isBrowsing = false));

  addEventListener("change", ({ target }) => {
    if (target instanceof HTMLSelectElement && !isBrowsing && hasKeys()) target.blur();
  });
}

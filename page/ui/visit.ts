// visit.ts - the current entry of the browser's history. A reload and Back return to that entry, and a link begins a
// new one. An entry holds no work. It only says which part of the work it shows.
import { saveWork, type Stage } from "./work";

interface Visit {
  /** The stage of a lesson. */
  stage?: Stage;
  /** The number of the student's own text, or -1 for any other text. */
  draft?: number;
  /** The chosen card of "All orders". */
  card?: number;
}

export const visit = () => (history.state ?? {}) as Visit;

/** Also changes the address, if it is given. The work is saved too, so that an entry still finds its part after a crash. */
export function keep(part: Visit, address?: string): void {
  history.replaceState({ ...visit(), ...part }, "", address);
  saveWork();
}

/** Changes the address of the current entry. */
export function showAddress(address: string): void {
  history.replaceState(history.state, "", address);
}

/** Begins a new entry in the same view. */
export function pushAddress(address: string): void {
  history.pushState({}, "", address);
}

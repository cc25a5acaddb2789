// visit.ts - keeps a student's work in the current entry of the browser's history. A reload and Back return to that
// entry, and a link begins a new one.
import type { NamedText } from "../runtime/embedded";
import type { ScheduleSetup } from "./address";

export type Stage = "Predict" | "Try" | "Explain";

/** What a student has done in a lesson. */
export interface LessonWork {
  /** The work is dropped if the lesson has changed. */
  lesson: string;
  stage: Stage;
  /** The number of the predicted choice, or -1. */
  choice: number;
  isReached: boolean;
  /** The text with the student's edits. In a config, only the text counts. */
  setup: ScheduleSetup;
  figure?: string | undefined;
}

interface Visit {
  work?: LessonWork;
  /** A lesson that was opened from a file. */
  file?: NamedText;
  /** The chosen card of "All orders". */
  card?: number;
  /** The addresses of the two tabs that keep their edits while another tab is shown. */
  tabs?: { schedule?: string | undefined; experiment?: string | undefined } | undefined;
}

export const visit = () => (history.state ?? {}) as Visit;

export function keep(part: Visit): void {
  history.replaceState({ ...visit(), ...part }, "");
}

/** Changes the address of the current entry. */
export function showAddress(address: string): void {
  history.replaceState(history.state, "", address);
}

/** Begins a new entry in the same view. */
export function pushAddress(address: string): void {
  history.pushState({ tabs: visit().tabs }, "", address);
}

// work.ts - the one place that keeps what a student has typed or reached. The views edit these objects in place, and
// keep nothing of their own. The work lasts as long as the browser's tab.
import type { NamedText } from "../runtime/embedded";
import { checksumOf, type ScheduleSetup } from "./address";

export type Stage = "Predict" | "Try" | "Explain";

/** What a student has done in a lesson. */
export interface Progress {
  /** The stage at which the lesson's card resumes. */
  stage: Stage;
  /** The number of the predicted choice, or -1. */
  choice: number;
  /** The goal was reached. Without a goal, a run has ended. */
  isFinished: boolean;
  /** The text with the student's edits. In a config, only the text counts. */
  setup: ScheduleSetup;
  figure?: string | undefined;
}

export interface ExperimentSetup {
  text: string;
  /** The name of the shown figure, unless it is the config's first. */
  figure?: string | undefined;
}

/** The texts of a tab. drafts.ts has the rules for changing them. */
export interface Texts<Setup> {
  /** The texts that the student has edited. */
  own: Setup[];
  /** The tab's link returns to it. */
  shown?: Setup;
}

interface Work {
  schedules: Texts<ScheduleSetup>;
  configs: Texts<ExperimentSetup>;
  /** By the checksum of the lesson, so a changed lesson begins again. */
  lessons: Record<string, Progress>;
  /** The lessons that were opened from files. */
  files: NamedText[];
  /** The sessions that were played last. "All orders" opens with them. */
  played?: ScheduleSetup | undefined;
}

export const work: Work = { schedules: { own: [] }, configs: { own: [] }, lessons: {}, files: [] };

let storageKey = "";

export function saveWork(): void {
  try {
    sessionStorage.setItem(storageKey, JSON.stringify(work));
  } catch {
    // The browser's storage is forbidden or full. A reload then keeps only what the address names.
  }
}

/** Each file of the page has its own work. `handout` is the content that `--html` has put into the file. */
export function restoreWork(handout: string): void {
  storageKey = `ccsim ${location.pathname} ${checksumOf(handout)}`;
  try {
    Object.assign(work, JSON.parse(sessionStorage.getItem(storageKey) ?? "{}"));
  } catch {
    // The browser's storage is forbidden.
  }

  addEventListener("pagehide", saveWork);
  // A phone can discard a hidden page without a further event.
  document.addEventListener("visibilitychange", saveWork);
}

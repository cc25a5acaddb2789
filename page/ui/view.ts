// view.ts - what the shell needs from a view.
import type { ScheduleSetup } from "./address";

export interface View {
  /** It contains the page's only h1. */
  element: HTMLElement;
  /** Chooses the view's example. It stands in the page's header. */
  chooser?: HTMLElement;
  /** Gets the keys without Ctrl, Alt or Meta that are not typed into a field. */
  onKey?: (event: KeyboardEvent) => void;
  /** The sessions that the student plays here. "All orders" opens with them. */
  readonly played?: ScheduleSetup;
  /** Stops the view's workers and timers when the view is discarded. */
  stop?: () => void;
}

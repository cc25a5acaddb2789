// view.ts - what the shell needs from a view.

export interface View {
  /** It contains the page's only h1. */
  element: HTMLElement;
  /** Chooses the view's example. It stands in the page's header. */
  chooser?: HTMLElement;
  /** Gets the keys without Ctrl, Alt or Meta that are not typed into a field. */
  onKey?: (event: KeyboardEvent) => void;
  /** Stops the view's workers when the view is discarded. */
  stop?: () => void;
}

// experiment_labels.ts - hides the label of an axis if the user has changed the axis in the config, but not the label.
import type { Figure } from "../runtime/simulator";

export class Labels {
  /** For each axis of each figure: its latest label, and the column that the axis had when the label was written. */
  private readonly written = new Map<string, { label: string | null; column: string | null }>();

  /** Returns the figures without their outdated labels, and a sentence about each such label. */
  review(original: Figure[]): { figures: Figure[]; notes: string[] } {
    const figures = original.map((figure) => ({ ...figure }));
    const notes = [];
    for (const figure of figures) {
      for (const axis of ["x", "y"] as const) {
        if (!this.isOutdated(figure, axis)) continue;
        figure[`${axis}_label`] = null;
        notes.push(
          `[figure ${figure.name}] has a new ${axis}, so its old ${axis}_label is not shown. Change or remove that line.`,
        );
      }
    }
    return { figures, notes };
  }

  private isOutdated(figure: Figure, axis: "x" | "y"): boolean {
    const key = `${axis} ${figure.name}`;
    const label = figure[`${axis}_label`];
    const earlier = this.written.get(key);
    if (label && earlier?.label === label) return earlier.column !== figure[axis];

    this.written.set(key, { label, column: figure[axis] });
    return false;
  }
}

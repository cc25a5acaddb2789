// experiment_labels.ts - hides the label of an axis if the user has changed the axis in the config, but not the label.
import type { Figure } from "../runtime/simulator";
import type { Config } from "./experiment_config";

export class Labels {
  /** For each axis of each figure: its latest label, and the column that the axis had when the label was written. */
  private readonly written = new Map<string, { label: string | null; column: string | null }>();

  /** Returns the figures without their outdated labels, and a sentence about each line that has such a label. */
  review(original: Figure[], config: Config): { figures: Figure[]; notes: string[] } {
    const figures = original.map((figure) => ({ ...figure }));
    const notes = [];
    for (const figure of figures) {
      for (const axis of ["x", "y"] as const) {
        const key = `${axis}_label` as const;
        // A standard figure can have the label of another figure's line. A label without any line follows its axis.
        const lines = config.figureKeys(key).filter(({ value }) => value === figure[key]);
        if (!this.isOutdated(figure, axis) || lines.length === 0) continue;

        figure[key] = null;
        if (!lines.some(({ name }) => name === `figure.${figure.name}.${key}`)) continue;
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

// experiment_downloads.ts - the buttons that save an experiment as a picture, as CSV and as a config.
import { type Chart, drawForFile } from "../chart/chart";
import { button, download, el } from "../ui/dom";
import { downloadPicture } from "../ui/picture_file";
import type { Experiment, Table } from "../runtime/simulator";

/** These have a button only if they have rows. */
const OPTIONAL_TABLES: Table[] = ["types.csv", "series.csv", "histograms.csv", "batches.csv"];
const TABLES: Table[] = ["runs.csv", "summary.csv", ...OPTIONAL_TABLES];

export interface Finished {
  experiment: Experiment;
  chart: Chart;
  /** The name of the figure that the chart shows. */
  name: string;
}

const stemOf = ({ name }: Finished) => name.toLowerCase().replace(/[^\p{L}\p{M}\p{N}]+/gu, "_");

export class Downloads {
  readonly element = el("div", { class: "bar", role: "group", "aria-label": "Download" }, "Download");
  private finished: Finished | undefined;
  private readonly resultButtons = new Map<string, HTMLButtonElement>();

  constructor(config: () => string, onFailure: (sentence: string) => void) {
    for (const format of ["svg", "png"] as const) {
      this.addResult(format.toUpperCase(), (finished) => {
        downloadPicture(stemOf(finished), format, drawForFile(finished.chart), onFailure);
      });
    }
    for (const table of TABLES) {
      this.addResult(table, ({ experiment }) => {
        download(table, new Blob([experiment.csv(table)], { type: "text/csv" }));
      });
    }
    this.add("Config", () => {
      download("experiment.ini", new Blob([config()], { type: "application/octet-stream" }));
    });
  }

  /** Only finished results can be saved, so that a file always matches the config. */
  offer(finished: Finished | undefined): void {
    this.finished = finished;
    const experiment = finished?.experiment;
    const empty: string[] = OPTIONAL_TABLES.filter(
      (table) => experiment?.csv(table) === experiment?.facts.headers[table],
    );
    for (const [words, element] of this.resultButtons) {
      element.setAttribute("aria-disabled", String(!finished));
      element.hidden = empty.includes(words);
    }
  }

  private add(words: string, save: () => void): HTMLButtonElement {
    return this.element.appendChild(button(words, save, { "data-download": words.toLowerCase() }));
  }

  private addResult(words: string, save: (finished: Finished) => void): void {
    this.resultButtons.set(
      words,
      this.add(words, () => {
        if (this.finished) save(this.finished);
      }),
    );
  }
}

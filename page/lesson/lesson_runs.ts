// lesson_runs.ts - the runs beside a lesson's explanation. The explanation is about the question's run, so that run is
// always drawn. If the student's run differs, it stands beside it, and both are labelled with their settings.
import type { Chart } from "../chart/chart";
import { keepAxes } from "../chart/chart_curves";
import { ChartView } from "../chart/chart_view";
import { Config, differingKeys, openable, settingOf } from "../experiment/experiment_config";
import { runOf } from "../experiment/experiment_run";
import { COST_SLIDERS, systemSliders, trackOf, workloadSliders } from "../experiment/experiment_settings";
import { messageOf } from "../runtime/instance";
import type { Experiment, Simulator } from "../runtime/simulator";
import { Game } from "../schedule/game";
import { listed } from "../schedule/scene";
import { timeline } from "../schedule/schedule_timeline";
import { AS_WRITTEN, levelName, type ScheduleSetup } from "../ui/address";
import { el, fill, scroller, type Child } from "../ui/dom";

const ASKED = "The question’s run";
const OWN = "Your run";

function section(title: string, settings: string[], picture: Child): HTMLElement {
  const label = settings.length > 0 && el("p", { class: "settings", dir: "auto" }, settings.join(", "));
  return el("section", {}, el("h2", {}, title), label, picture);
}

const card = (...sections: Child[]) => el("div", { id: "runs", class: "card" }, ...sections);

/* ---- Plays ---- */

function settingsOf(simulator: Simulator, game: Game, { options }: ScheduleSetup): string[] {
  const { algorithm, levels, usedLevels } = game;
  const known = simulator.algorithms.find(({ name }) => name === algorithm);
  const system = [known?.engine ? known.title : algorithm];
  if (levels.length > 0) system.push(listed(usedLevels.map(levelName)));
  return [...system, ...options.filter((option) => !option.startsWith("level="))];
}

function playSection(title: string, settings: string[], { script, scene }: Game): HTMLElement {
  return section(title, settings, script && scene && scroller(title, timeline(script, scene)));
}

/** The question's run is the written order of `asked`. */
export function playsCard(simulator: Simulator, asked: ScheduleSetup, own: ScheduleSetup): HTMLElement {
  const question = new Game(simulator, { ...asked, order: [AS_WRITTEN] });
  const student = new Game(simulator, { ...own });
  const settings = settingsOf(simulator, question, asked);

  const ownSettings = settingsOf(simulator, student, own);
  const followsQuestion = student.order.every((session, click) => session === question.order[click]);
  if (own.text !== asked.text) ownSettings.push("your own text");
  else if (!followsQuestion) ownSettings.push("another order");
  if (!student.state.ended) ownSettings.push("not finished");

  const differs = student.order.length > 0 && ownSettings.join() !== settings.join();
  return card(playSection(ASKED, settings, question), differs && playSection(OWN, ownSettings, student));
}

/* ---- Experiments ---- */

/** The settings in which `config` differs from `other`, in the words of their sliders: "CPUs: 8". */
export function labelsOf(config: Config, other: Config): string[] {
  const sliders = [...workloadSliders(config), ...systemSliders(config), ...COST_SLIDERS];
  return differingKeys(config, other).map((name) => {
    const slider = sliders.find(({ key }) => key === name);
    const track = slider && config.find(name) && trackOf(config, slider);
    const stop = track?.stops[track.position];
    return slider && stop?.value ? `${slider.label}: ${stop.words}` : settingOf(config, other, name);
  });
}

/** Gives two charts of the same quantities the same y axis. */
function alignAxes(a: Chart, b: Chart): void {
  const [first, second] = [a.plot, b.plot];
  if (first.kind !== "curves" || second.kind !== "curves") return;
  if (first.y.label !== second.y.label || first.y.log !== second.y.log) return;

  const { y } = keepAxes({ ...first, curves: [...first.curves, ...second.curves] });
  a.plot = { ...first, y };
  b.plot = { ...second, y };
}

function figureOf(result: Chart | string): HTMLElement {
  if (typeof result === "string") return el("p", { class: "problem" }, result);
  const view = new ChartView();
  view.show(result);
  return view.figure;
}

/** Computes the runs that the student has not waited for, or that a reload has discarded. */
export class ExperimentRuns {
  /** By the text of the config. A string is the reason why it has no results. */
  private readonly results = new Map<string, Promise<Experiment | string>>();
  private readonly started: Experiment[] = [];
  private readonly asked: string;

  constructor(
    private readonly simulator: Simulator,
    lesson: string,
  ) {
    this.asked = openable(simulator, lesson);
  }

  /** Only the question's run and the latest run are kept. */
  keep(finished: Experiment): void {
    for (const config of this.results.keys()) {
      if (config !== this.asked) this.results.delete(config);
    }
    this.results.set(finished.config, Promise.resolve(finished));
  }

  stop(): void {
    for (const experiment of this.started) experiment.cancel();
  }

  /** The question's settings that `own` has changed. */
  changedSettings(own: string): string[] {
    return labelsOf(new Config(this.simulator, this.asked), new Config(this.simulator, own));
  }

  card(ownText: string): HTMLElement {
    const { simulator, asked } = this;
    const own = openable(simulator, ownText);
    const runs = [{ title: ASKED, config: asked, labels: this.changedSettings(own), place: el("div") }];
    const labels = labelsOf(new Config(simulator, own), new Config(simulator, asked));
    if (labels.length > 0) runs.push({ title: OWN, config: own, labels, place: el("div") });

    for (const { place } of runs) fill(place, el("p", { role: "status" }, "Simulating…"));
    void Promise.all(runs.map(({ config }) => this.chartOf(config))).then((charts) => {
      const [first, second] = charts;
      if (typeof first === "object" && typeof second === "object") alignAxes(first, second);
      for (const [index, { place }] of runs.entries()) fill(place, figureOf(charts[index] ?? ""));
    });
    return card(...runs.map(({ title, labels, place }) => section(title, labels, place)));
  }

  /** The question is about the config's first figure. */
  private async chartOf(config: string): Promise<Chart | string> {
    const result = this.results.get(config) ?? this.compute(config);
    this.results.set(config, result);
    const experiment = await result;
    if (typeof experiment === "string") return experiment;

    const run = runOf(this.simulator, experiment);
    const [figure] = run.figures;
    return figure ? run.chartOf(figure) : "The config has no figure.";
  }

  private async compute(config: string): Promise<Experiment | string> {
    const { experiment, mistakes } = this.simulator.open(config);
    if (!experiment) return `The config cannot run: ${mistakes[0]?.sentence ?? ""}`;

    this.started.push(experiment);
    try {
      await experiment.run();
    } catch (error) {
      return messageOf(error);
    }
    if (experiment.summaries().length > 0) return experiment;
    return experiment.problems()[0] ?? "The experiment has no results.";
  }
}

// experiment_tab.ts - the experiment outside a lesson, with a menu of the workloads and the student's own configs, and an
// address that follows the edits.
import type { Simulator } from "../runtime/simulator";
import { experimentAddress } from "../ui/address";
import { el, fill } from "../ui/dom";
import { Drafts } from "../ui/drafts";
import { linkButton } from "../ui/link_button";
import type { View } from "../ui/view";
import { type ExperimentSetup, work } from "../ui/work";
import { ExperimentView } from "./experiment";
import { Config } from "./experiment_config";
import { presetOf } from "./experiment_presets";
import { UNLISTED, WORKLOADS } from "./experiment_settings";

const TOO_LONG = "This config is too long for a link. Download it instead.";

/** What an address names. */
interface Linked {
  config?: string | undefined;
  figure?: string | undefined;
}

export class ExperimentTab implements View {
  readonly element: HTMLElement;
  private readonly view: ExperimentView;
  private readonly drafts: Drafts<ExperimentSetup>;
  private readonly menu = el("select", { name: "workload" });
  /** The config of an address that names none. */
  private readonly usual: string;

  /** `handout` is the config that `ccsim run --html` has put into the page. It keeps its workload and its axis. */
  constructor(
    private readonly simulator: Simulator,
    handout: string | undefined,
    linked: Linked,
  ) {
    this.usual = handout ?? presetOf("hot_row");
    this.drafts = new Drafts(work.configs, { text: this.usual });
    this.drafts.open(this.setupAt(linked));

    const status = el("span", { id: "link-status", role: "status" });
    const onEdit = (text: string) => {
      this.drafts.shown.text = text;
      this.drafts.adopt();
    };
    const onShow = () => {
      status.textContent = "";
      this.drafts.shown.figure = this.view.chosenFigure;
      this.showMenu();
      if (this.element.isConnected) this.showAddress();
    };

    const { text, figure } = this.drafts.shown;
    const menu = handout === undefined ? this.menu : undefined;
    this.view = new ExperimentView(simulator, text, { menu, figure, onEdit, onShow });
    this.element = this.view.element;

    const copy = linkButton(status, "ccsim run --html", () => (this.showAddress() ? undefined : TOO_LONG));
    this.view.addFileTools(copy, status);
    this.menu.addEventListener("change", () => this.choose());
    this.showMenu();
    this.showAddress();
  }

  /** The student returns to the tab. Its results stay, unless the address names another config or figure. */
  open(linked: Linked): void {
    const { drafts, view } = this;
    drafts.open(this.setupAt(linked));
    const { text, figure } = drafts.shown;
    if (text !== view.config || figure !== view.chosenFigure) view.load(text, figure);
    this.showMenu();
    this.showAddress();
  }

  private setupAt({ config, figure }: Linked): ExperimentSetup | undefined {
    if (config === undefined && figure === undefined) return undefined;
    return { text: config ?? this.usual, figure };
  }

  private choose(): void {
    const { drafts, view } = this;
    const { value } = this.menu;
    const own = drafts.own.find((_, number) => value === `own ${number}`);
    drafts.choose(own ?? { text: presetOf(value), figure: view.chosenFigure });
    view.load(drafts.shown.text, drafts.shown.figure);
    this.showAddress();
  }

  private showMenu(): void {
    const { menu } = this;
    const { own, number, shown } = this.drafts;
    const workloadOf = ({ text }: ExperimentSetup) => new Config(this.simulator, text).workload;
    const configs = own.map((setup, index) =>
      el("option", { value: `own ${index}` }, `Config ${index + 1}: ${workloadOf(setup) || "no workload"}`),
    );

    fill(
      menu,
      el("option", { value: "", hidden: true }, UNLISTED),
      configs.length > 0 && el("optgroup", { label: "Your configs" }, ...configs),
      ...WORKLOADS.map(({ name, title }) => el("option", { value: name }, title)),
    );
    menu.value = number < 0 ? workloadOf(shown) : `own ${number}`;
    if (menu.selectedIndex < 0) menu.selectedIndex = 0;
  }

  /** Returns false if the config is too long. The address then names only the tab, and never an older config. */
  private showAddress(): boolean {
    const { config, chosenFigure } = this.view;
    const address = experimentAddress(config === this.usual ? undefined : config, chosenFigure);
    this.drafts.showAddress(address ?? "#experiment");
    return address !== undefined;
  }
}

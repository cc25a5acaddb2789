// experiment_tab.ts - the experiment outside a lesson, with an address that follows the edits.
import type { Simulator } from "../runtime/simulator";
import { experimentAddress } from "../ui/address";
import { el } from "../ui/dom";
import { linkButton } from "../ui/link_button";
import type { View } from "../ui/view";
import { showAddress } from "../ui/visit";
import { ExperimentView } from "./experiment";
import { presetOf } from "./experiment_presets";

const TOO_LONG = "This config is too long for a link. Download it instead.";

export class ExperimentTab implements View {
  readonly element: HTMLElement;
  private readonly view: ExperimentView;
  /** The config that the bare address "#experiment" opens. */
  private readonly usual: string;

  /** `handout` is the config that `ccsim run --html` has put into the page. `linked` and `figure` come from the address. */
  constructor(simulator: Simulator, handout?: string, linked?: string, figure?: string) {
    const status = el("span", { id: "link-status", role: "status" });
    const onShow = () => {
      status.textContent = "";
      if (this.element.isConnected) this.showAddress();
    };

    this.usual = handout ?? presetOf("hot_row");
    this.view = new ExperimentView(simulator, linked ?? this.usual, { isGiven: handout !== undefined, figure, onShow });
    this.element = this.view.element;

    const copy = linkButton(status, "ccsim run --html", () => (this.showAddress() ? undefined : TOO_LONG));
    this.view.addFileTools(copy, status);
  }

  get config(): string {
    return this.view.config;
  }

  get figure(): string | undefined {
    return this.view.chosenFigure;
  }

  /** Undefined if the config is too long. */
  get address(): string | undefined {
    return experimentAddress(this.config === this.usual ? undefined : this.config, this.figure);
  }

  /** Returns false if the config is too long. The address then names only the tab, and never an older config. */
  showAddress(): boolean {
    const { address } = this;
    showAddress(address ?? "#experiment");
    return address !== undefined;
  }

  stop(): void {
    this.view.stop();
  }
}

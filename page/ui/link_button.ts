// link_button.ts - "Copy link", and the sentence that says how it went.
import { button } from "./dom";

/** `prepare` updates the page's address, or returns why there is no link. `handout` is the command that writes a file
 * to hand out. */
export function linkButton(status: HTMLElement, handout: string, prepare: () => string | undefined): HTMLElement {
  const copy = async (): Promise<void> => {
    const problem = prepare();
    if (problem) {
      status.textContent = problem;
      return;
    }

    try {
      await navigator.clipboard.writeText(location.href);
      status.textContent = "The link is copied.";
    } catch {
      status.textContent = "The browser did not allow copying. Copy the link from the address bar.";
    }
    if (location.protocol === "file:")
      status.append(` It works only on this computer. To hand out a file, use ${handout}.`);
  };
  return button("Copy link", () => void copy(), { id: "copy-link" });
}

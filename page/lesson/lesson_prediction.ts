// lesson_prediction.ts - asks for a prediction beside the statements, and later says whether it was right.
import type { Script } from "../schedule/scene";
import { colourOf, linesOf } from "../schedule/schedule_sessions";
import { button, el, type Child } from "../ui/dom";
import { icon } from "../ui/icon";
import type { Question } from "../ui/lesson_file";

export type Choice = Question["choices"][number];

export function askPrediction(
  question: Question,
  chosen: Choice | undefined,
  onChoice: (choice: Choice) => void,
): HTMLElement {
  const choices = question.choices.map((choice) =>
    button(
      choice.text,
      () => {
        onChoice(choice);
      },
      { dir: "auto", "aria-pressed": String(choice === chosen) },
    ),
  );
  return el(
    "fieldset",
    { class: "prediction" },
    el("legend", {}, el("small", {}, "Your prediction"), el("span", { dir: "auto" }, question.text)),
    ...choices,
  );
}

/** `settings` are those of the question that the student has changed since. */
export function feedback({ choices }: Question, chosen: Choice | undefined, settings: string[] = []): HTMLElement {
  const scope = settings.length > 0 ? ` (${settings.join(", ")})` : "";
  const answer = choices.flatMap(({ text, right }) => (right ? text : [])).join(" ");
  const line = (symbol: Child, lead: string, text: string) =>
    el("p", {}, symbol, el("b", {}, ` ${lead}: `), el("bdi", {}, text));

  const element = el("div", { class: "feedback" });
  if (chosen?.right) {
    element.append(line(icon("yes"), `Your prediction was right${scope}`, chosen.text));
  } else {
    if (chosen) element.append(line(icon("no"), "You predicted", chosen.text));
    element.append(line(icon("next"), `The answer${scope}`, answer));
  }
  return element;
}

/** The statements of each session. With `isNumbered`, each has its place in the written order. */
export function preview({ sessions, written }: Script, isNumbered: boolean): HTMLElement {
  const cards = sessions.map(({ name, turns }, session) => {
    const places = written.flatMap((each, index) => (each === session ? index + 1 : []));
    const items = turns.map((lines, turn) => el("li", { value: places[turn] }, ...linesOf(lines, false)));
    return el(
      "div",
      { class: "card", style: colourOf(session) },
      el("h2", {}, name),
      el("ol", { class: isNumbered && "numbered" }, ...items),
    );
  });

  const sql = sessions.flatMap(({ turns }) => turns.flat().map(({ text }) => text)).join("\n");
  const variable = /[\s(=](:[a-z_]\w*)/is.exec(sql)?.[1];
  const note =
    variable !== undefined &&
    el("div", { class: "note" }, `A session keeps what it has read in a variable, such as ${variable}.`);
  return el("div", {}, el("div", { class: "preview" }, ...cards), note);
}

// experiment_config.ts - changes single values in the text of a config, and keeps its comments and layout.
// The simulator reads the text. It tells each key's value, and the line that sets the key.
import type { Key, Simulator } from "../runtime/simulator";

// The groups are the key with its sign, the value and the comment.
const ASSIGNMENT = /^([^=:]+[=:](?:\s(?![;#]))*)(.*?)(\s+[;#].*|\s*)$/;

/** A comment that keeps the value of a key while the key has another one. */
const asideStart = (name: string) => `; set aside by Vary: ${name} = `;

const linesOf = (text: string) => text.split(/\r\n|\r|\n/);
const hasContent = (line: string) => !/^\s*([;#]|$)/.test(line);

/** The number of lines of the entry at this index. Indented lines continue its value. */
function lengthOfEntry(lines: string[], first: number): number {
  let length = 1;
  for (const [index, line] of lines.slice(first + 1).entries()) {
    if (!hasContent(line)) continue;
    if (!/^\s/.test(line)) break;
    length = index + 2;
  }
  return length;
}

/** Adds the line to those without a section. If there are none, it follows the opening comments. */
function addLine(text: string, added: string): string {
  const lines = linesOf(text);
  const header = lines.findIndex((line) => /^\s*\[/.test(line));
  const last = (header < 0 ? lines : lines.slice(0, header)).map(hasContent).lastIndexOf(true);
  if (last >= 0) lines.splice(last + 1, 0, added);
  else if (header >= 0) lines.splice(header, 0, added, "");
  else lines.push(added);
  return lines.join("\n");
}

export class Config {
  private listed: Key[] | undefined;

  constructor(
    private readonly simulator: Simulator,
    readonly text: string,
  ) {}

  get keys(): Key[] {
    return (this.listed ??= this.simulator.keys(this.text));
  }

  /** `name` is a full name, such as "system.cpus". */
  find(name: string): Key | undefined {
    return this.keys.find((key) => key.name === name);
  }

  get workload(): string {
    return this.find("workload.name")?.value ?? "";
  }

  get algorithms(): string[] {
    return this.find("experiment.algorithm")?.value.match(/[^\s,]+/g) ?? [];
  }

  /** The names of the sections `[algorithm NAME]`. */
  get variants(): string[] {
    return this.keys.flatMap(({ name }) => /^algorithm\.([^.]+)\.type$/.exec(name)?.[1] ?? []);
  }

  /** The lines that set this key of a figure. */
  figureKeys(key: string): Key[] {
    return this.keys.filter(({ name, line }) => line > 0 && name.startsWith("figure.") && name.endsWith(`.${key}`));
  }

  /** Changes the line that sets the key, or adds one. */
  with(name: string, value: string): Config {
    const { word = name, line = 0 } = this.find(name) ?? {};
    if (line === 0) return new Config(this.simulator, addLine(this.text, `${word} = ${value}`));

    const [, start = "", old = "", comment = ""] = ASSIGNMENT.exec(linesOf(this.text)[line - 1] ?? "") ?? [];
    const padded = comment.trim() ? value.padEnd(old.length) + comment : value;
    return this.replaceEntry(line, start + padded);
  }

  /** Removes the line that sets the key. */
  without(name: string): Config {
    const line = this.find(name)?.line;
    return line ? this.replaceEntry(line) : this;
  }

  /** Keeps the value in a comment at the end of the text. */
  withAside(name: string, value: string): Config {
    return new Config(this.simulator, `${this.text.trimEnd()}\n${asideStart(name)}${value.replaceAll("\n", " ")}\n`);
  }

  /** Moves the value that was set aside last into the key's line. */
  withAsideRestored(name: string): Config | undefined {
    const lines = linesOf(this.text);
    const index = lines.findLastIndex((line) => line.startsWith(asideStart(name)));
    if (index < 0) return undefined;

    const [comment = ""] = lines.splice(index, 1);
    return new Config(this.simulator, lines.join("\n")).with(name, comment.slice(asideStart(name).length));
  }

  private replaceEntry(line: number, ...replacement: string[]): Config {
    const lines = linesOf(this.text);
    lines.splice(line - 1, lengthOfEntry(lines, line - 1), ...replacement);
    return new Config(this.simulator, lines.join("\n"));
  }
}

/** A link or a lesson must open, even if the simulator asks for its `defaults`. Without that key, it has none. */
export function openable(simulator: Simulator, text: string): string {
  if (simulator.open(text).experiment) return text;
  const answered = addLine(text, "defaults = none");
  return simulator.open(answered).experiment ? answered : text;
}

/** The names of the keys that a line of either config sets, and that have different values. */
export function differingKeys(a: Config, b: Config): string[] {
  const written = [...a.keys, ...b.keys].filter(({ name, line }) => line > 0 && !name.endsWith(".finding"));
  return [...new Set(written.map(({ name }) => name))].filter((name) => a.find(name)?.value !== b.find(name)?.value);
}

/** The key's value in `config`: "cpus = 8". If `config` lacks the key, `other` gives its word. */
export function settingOf(config: Config, other: Config, name: string): string {
  const own = config.find(name);
  const word = (own ?? other.find(name))?.word.replace(/.*\./, "") ?? "";
  return own ? `${word} = ${own.value}` : `the default ${word}`;
}

/** Describes how the lines of the config `before` differ from those of `after`. */
export function differencesOf(before: Config, after: Config): string[] {
  return differingKeys(before, after).map((name) => settingOf(before, after, name));
}

/** Returns the offsets at which a line (from 1) starts and ends. */
export function lineRange(text: string, line: number): [start: number, end: number] {
  const lines = text.split("\n");
  const start = lines.slice(0, line - 1).reduce((sum, earlier) => sum + earlier.length + 1, 0);
  return [start, start + (lines[line - 1]?.length ?? 0)];
}

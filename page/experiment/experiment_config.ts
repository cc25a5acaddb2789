// experiment_config.ts - reads and changes single values in the text of a config, and keeps its comments and layout.
// The simulator alone decides whether a config is valid.

export interface Entry {
  /** The section and the key, in lower case. */
  section: string;
  key: string;
  value: string;
  /** The first and the last line of the entry, from 0. */
  first: number;
  last: number;
}

const HEADER = /^\s*\[([^\]]*)\]/;
// The groups are the key, the sign, the value and the comment.
const ASSIGNMENT = /^([^=:]+)([=:](?:\s(?![;#]))*)(.*?)(\s+[;#].*|\s*)$/;
const NO_CONTENT = /^\s*([;#]|$)/;

const linesOf = (text: string) => text.split(/\r\n|\r|\n/);
const sectionOf = (line: string) => HEADER.exec(line)?.[1]?.trim().toLowerCase();
const unquote = (value: string) => value.trim().replace(/^["'“‘](.*)["'”’]$/, "$1");

export function entriesOf(text: string): Entry[] {
  const entries: Entry[] = [];
  let section = "";
  let open: Entry | undefined;

  linesOf(text).forEach((line, index) => {
    if (NO_CONTENT.test(line)) return;
    const header = sectionOf(line);
    const [, key, , value = ""] = ASSIGNMENT.exec(line) ?? [];
    if (header !== undefined) {
      section = header;
      open = undefined;
    } else if (open && /^\s/.test(line)) {
      open.value = `${open.value} ${line.replace(/\s[;#].*/, "").trim()}`.trim();
      open.last = index;
    } else if (key !== undefined) {
      open = { section, key: key.trim().toLowerCase(), value: unquote(value), first: index, last: index };
      entries.push(open);
    }
  });
  return entries;
}

/** Splits `sweep.system.cpus` into `sweep` and `system.cpus`. */
function splitName(name: string): [section: string, key: string] {
  const dot = name.indexOf(".");
  return [name.slice(0, dot), name.slice(dot + 1)];
}

function findEntry(text: string, name: string): Entry | undefined {
  const [section, key] = splitName(name);
  return entriesOf(text).find((entry) => entry.section === section && entry.key === key);
}

/** Returns the value of `section.key`, if the config sets it. */
export function readValue(text: string, name: string): string | undefined {
  return findEntry(text, name)?.value;
}

/** Sets `section.key`. Adds the key and the section if they are missing. */
export function writeValue(text: string, name: string, value: string): string {
  const lines = linesOf(text);
  const entry = findEntry(text, name);
  if (entry) {
    const [, key = "", sign = "", old = "", comment = ""] = ASSIGNMENT.exec(lines[entry.first] ?? "") ?? [];
    const padded = comment.trim() ? value.padEnd(old.length) + comment : value;
    lines.splice(entry.first, entry.last - entry.first + 1, key + sign + padded);
    return lines.join("\n");
  }

  const [section, key] = splitName(name);
  const header = lines.findIndex((line) => sectionOf(line) === section);
  if (header < 0) return `${lines.join("\n").trimEnd()}\n\n[${section}]\n${key} = ${value}\n`;

  const previous = entriesOf(text)
    .filter((other) => other.section === section)
    .at(-1);
  lines.splice((previous?.last ?? header) + 1, 0, `${key} = ${value}`);
  return lines.join("\n");
}

export function removeEntries(text: string, matches: (entry: Entry) => boolean): string {
  const lines = linesOf(text);
  for (const { first, last } of entriesOf(text).filter(matches).reverse()) lines.splice(first, last - first + 1);
  return lines.join("\n");
}

/** Describes how the config `before` differs from `after`: "cpus = 8". */
export function differencesOf(before: string, after: string): string[] {
  const valuesOf = (text: string) =>
    new Map(entriesOf(text).map(({ section, key, value }) => [`${section}.${key}`, value]));
  const [old, current] = [valuesOf(before), valuesOf(after)];

  return [...new Set([...old.keys(), ...current.keys()])]
    .filter((name) => old.get(name) !== current.get(name) && !name.endsWith(".finding"))
    .map((name) => {
      const key = name.slice(name.lastIndexOf(".") + 1);
      return old.has(name) ? `${key} = ${old.get(name) ?? ""}` : `the default ${key}`;
    });
}

/** Returns the names of the sections `[algorithm NAME]`. */
export function variantsOf(text: string): string[] {
  return linesOf(text).flatMap((line) => /^\s*\[\s*algorithm\s+([^\]\s]+)/i.exec(line)?.[1] ?? []);
}

/** Returns the offsets at which a line (from 1) starts and ends. */
export function lineRange(text: string, line: number): [start: number, end: number] {
  const lines = text.split("\n");
  const start = lines.slice(0, line - 1).reduce((sum, earlier) => sum + earlier.length + 1, 0);
  return [start, start + (lines[line - 1]?.length ?? 0)];
}

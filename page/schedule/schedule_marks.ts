// schedule_marks.ts - finds the text that a mistake refers to. The simulator counts columns in bytes of UTF-8.
import type { Mistake } from "../runtime/simulator";

/** The word at the mistake, as offsets into the text. A mistake without a column covers its line. */
export function rangeOf(
  text: string,
  { line, column }: Pick<Mistake, "line" | "column">,
): [start: number, end: number] | undefined {
  const lines = text.split("\n");
  const content = lines[line - 1];
  if (content === undefined) return undefined;

  const offset = lines.slice(0, line - 1).reduce((sum, earlier) => sum + earlier.length + 1, 0);
  if (column === 0) return [offset, offset + content.length];

  const { read } = new TextEncoder().encodeInto(content, new Uint8Array(column - 1));
  const length = content.slice(read).search(/\s|$/);
  if (length > 0) return [offset + read, offset + read + length];

  // Something is missing here, so the preceding word is marked.
  return [offset + content.slice(0, read).trimEnd().lastIndexOf(" ") + 1, offset + read];
}

/** Splits the text into pieces. The pieces at odd indexes are the mistakes. */
export function splitAtMistakes(text: string, mistakes: Pick<Mistake, "line" | "column">[]): string[] {
  const ranges = mistakes.map((mistake) => rangeOf(text, mistake)).filter((range) => range !== undefined);
  const pieces = [];
  let done = 0;
  for (const [start, end] of ranges.sort(([a], [b]) => a - b)) {
    if (start < done) continue;
    pieces.push(text.slice(done, start), text.slice(start, end));
    done = end;
  }
  return [...pieces, text.slice(done)];
}

// lesson_file.ts - reads the leading comments of SQL, a schedule file or a config.
// docs/reference/web-page.md describes the format.

export interface Question {
  text: string;
  choices: { text: string; right: boolean }[];
}

const EVENTS = ["broken", "deadlock", "wait", "abort", "all commit"] as const;
export type PlayEvent = (typeof EVENTS)[number];

/** An event of a play, or a comparison of a column of summary.csv with a value. */
export type Condition = PlayEvent | { column: string; sign: string; value: string };

export interface Lesson {
  kind: "schedule" | "experiment";
  /** The whole file. */
  text: string;
  title: string;
  situation: string[];
  algorithms: string[];
  /** The task for the student, or "". */
  goal: string;
  /** The goal is reached when all these conditions hold. */
  reached: Condition[];
  /** The scene of "Watch it run" that shows the lesson's subject, or "". */
  live: string;
  question: Question | undefined;
  explanation: string[];
  problems: string[];
}

interface Paragraph {
  key: string;
  text: string;
  line: number;
}

const KEY = /^(algorithms|goal|reached|live|predict|choice|answer|explanation)\s*:\s*(.*)$/i;
// Invisible characters, and the fences of Markdown.
const PASTED = /[\u00AD\u200B\uFEFF]|^[\u200E\u200F]|^```\w*/gm;
const COMMENT = /^\s*([#;]+|--+)\s*/;

function paragraphsOf(comments: string[]): Paragraph[] {
  const all: Paragraph[] = [];
  let open: Paragraph | undefined;
  let key = "";

  for (const [index, comment] of comments.entries()) {
    const text = comment.replace(COMMENT, "").trim();
    // The explanation runs to the end, even if one of its lines looks like a key.
    const match = key === "explanation" ? null : KEY.exec(text);
    if (text === "") {
      open = undefined;
    } else if (open && !match) {
      open.text += ` ${text}`;
    } else {
      if (key !== "explanation") key = match?.[1]?.toLowerCase() ?? "";
      open = { key, text: match?.[2] ?? text, line: index + 1 };
      all.push(open);
    }
  }
  return all;
}

/** The number of leading comment lines. An empty line ends them, unless a line with a key follows. */
function headLength(lines: string[]): number {
  let end = 0;
  for (const [index, line] of lines.entries()) {
    if (line.trim() === "") continue;
    if (!COMMENT.test(line)) break;

    const followsEmptyLine = end > 0 && end < index;
    const hasKey = KEY.test(line.replace(COMMENT, ""));
    if (!followsEmptyLine || hasKey) end = index + 1;
  }
  return end;
}

function questionOf(head: Paragraph[]): Pick<Lesson, "question" | "problems"> {
  const predict = head.find(({ key }) => key === "predict");
  const offered = head.filter(({ key }) => key === "choice" || key === "answer");
  const choices = offered.map(({ key, text }) => ({
    text,
    right: key === "answer",
  }));
  if (predict && choices.some(({ right }) => right)) return { question: { text: predict.text, choices }, problems: [] };

  const problems = [];
  if (predict) problems.push(`Line ${predict.line}: the prediction has no right answer. Add an "answer:" line.`);
  else if (offered[0]) problems.push(`Line ${offered[0].line}: the choices have no question. Add a "predict:" line.`);
  return { question: undefined, problems };
}

/** The groups are the column, the sign and the value. Only "=" allows a value that is no number. */
const COMPARISON = /^([\w.-]+)\s*([<>]=?(?=\s*[\d.]+$)|=)\s*(\S+)$/;

function parseCondition(text: string, kind: Lesson["kind"]): Condition | undefined {
  if (kind === "schedule") return EVENTS.find((event) => event === text.toLowerCase());

  const [, column, sign = "", value = ""] = COMPARISON.exec(text) ?? [];
  return column ? { column, sign, value } : undefined;
}

function conditionsOf(head: Paragraph[], kind: Lesson["kind"]): Pick<Lesson, "reached" | "problems"> {
  const reached: Condition[] = [];
  for (const { text, line } of head.filter(({ key }) => key === "reached")) {
    for (const part of text.split(/\s*,\s*/)) {
      const condition = parseCondition(part, kind);
      const advice = kind === "schedule" ? `Choose from: ${EVENTS.join(", ")}` : "Write it as: throughput_tps >= 100";
      if (!condition) return { reached: [], problems: [`Line ${line}: "${part}" is not a condition. ${advice}.`] };
      reached.push(condition);
    }
  }
  return { reached, problems: [] };
}

function isConfig(lines: string[]): boolean {
  const isHeader = (line: string) => /^\s*\[.+\]/.test(line);
  // The first line behind the comments decides, because a later line of SQL may begin with a name in brackets.
  const first = lines.find((line) => line.trim() !== "" && !COMMENT.test(line)) ?? "";
  if (!/^\s*[\w.-]+\s*=/.test(first)) return isHeader(first);

  // A schedule can begin with the label `H =`, but it names no workload.
  return lines.some((line) => isHeader(line) || /^\s*workload[\w.]*\s*=/i.test(line));
}

export function parseLesson(text: string): Lesson {
  const lines = text.replace(PASTED, "").split(/\r\n?|\n/);
  const length = headLength(lines);
  const head = paragraphsOf(lines.slice(0, length));
  const texts = (wanted: string) => head.filter(({ key }) => key === wanted).map((paragraph) => paragraph.text);
  const [title = "", ...prose] = texts("");
  const keyed = head.some(({ key }) => ["goal", "predict", "explanation"].includes(key));

  const kind = isConfig(lines) ? "experiment" : "schedule";

  const { question, problems } = questionOf(head);
  const conditions = conditionsOf(head, kind);
  return {
    kind,
    text,
    title,
    situation: keyed ? prose : [],
    algorithms: texts("algorithms")
      .join(",")
      .toLowerCase()
      .split(/[\s,]+/)
      .filter(Boolean),
    goal: texts("goal").join(" "),
    explanation: keyed ? texts("explanation") : prose,
    reached: conditions.reached,
    live: texts("live")[0] ?? "",
    question,
    problems: [...problems, ...conditions.problems],
  };
}

/** Decodes UTF-8, or UTF-16 with a byte order mark. Returns undefined for any other file. */
export function decodeLesson(bytes: Uint8Array): string | undefined {
  let encoding = "utf-8";
  if (bytes[0] === 0xff) encoding = "utf-16le";
  else if (bytes[0] === 0xfe) encoding = "utf-16be";

  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return text.includes("\0") ? undefined : text;
  } catch {
    return undefined;
  }
}

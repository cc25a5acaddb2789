import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { decodeLesson, parseLesson } from "../ui/lesson_file";

const TEXT = `# 最後の座席?
#
# One seat
# is left.
# algorithms: si, 2pl
# goal: Sell it twice.
# predict: How many?
# choice: One.
# answer: Two,
# sadly.
#
# explanation: The
# answer: both commit.
#
# Lock the row.
r1(x) c1
# choice: This is an ordinary comment.
`;

void test("a lesson reads the same however it was typed and saved", () => {
  const variants = [
    TEXT,
    `\uFEFF\n${TEXT}`,
    TEXT.replaceAll("\n", " \r\n"),
    TEXT.replaceAll("# ", "  #"),
    TEXT.replaceAll("#", "--"),
    "```sql\n" + TEXT + "```",
    TEXT.replaceAll("# ", "\u200B#\u00A0").replace("2pl", "2PL"),
    `${TEXT}CREATE TABLE t (\n  [id] [int]);`,
    TEXT.replace("# predict:", "\n# Predict :"),
  ];
  for (const text of variants) {
    assert.deepEqual(parseLesson(text), {
      kind: "schedule",
      text,
      title: "最後の座席?",
      situation: ["One seat is left."],
      algorithms: ["si", "2pl"],
      goal: "Sell it twice.",
      reached: [],
      live: "",
      question: {
        text: "How many?",
        choices: [
          { text: "One.", right: false },
          { text: "Two, sadly.", right: true },
        ],
      },
      explanation: ["The answer: both commit.", "Lock the row."],
      problems: [],
    });
  }
});

void test("without keys, the text after the title is the explanation", () => {
  const { situation, explanation } = parseLesson("# Why?\n#\n# Because.\n\n# The first schedule.\nr1(x)");
  assert.deepEqual([situation, explanation], [[], ["Because."]]);
});

void test("an incomplete prediction is reported with its line", () => {
  assert.match(parseLesson(TEXT.replace("answer:", "choice:")).problems.join(), /^Line 7: .*no right answer/);
  assert.match(parseLesson(TEXT.replace("predict:", "")).problems.join(), /^Line 8: .*no question/);
});

void test("the conditions of a goal are read, and a wrong one is reported with its line", () => {
  const read = (conditions: string, body: string) => parseLesson(`# Why?\n# reached: ${conditions}\n${body}`);
  assert.deepEqual(read("Wait , all commit", "c1").reached, ["wait", "all commit"]);
  assert.deepEqual(read("algorithm = 2pl, abort_rate<=0.5", "[system]").reached, [
    { column: "algorithm", sign: "=", value: "2pl" },
    { column: "abort_rate", sign: "<=", value: "0.5" },
  ]);
  assert.match(read("wait, win", "c1").problems.join(), /^Line 2: "win" is not a condition.*deadlock/);
  for (const wrong of ["wait", "abort_rate > many"])
    assert.match(read(wrong, "[system]").problems.join(), /^Line 2: .*not a condition/);
});

void test("a lesson is an experiment if its config has no section, but not if its schedule has a label", () => {
  const kindOf = (body: string) => parseLesson(`# Title\n${body}`).kind;
  assert.equal(kindOf("clients = 8\nworkload = bank"), "experiment");
  assert.equal(kindOf("defaults = none\n[workload]\nname = bank"), "experiment");
  assert.equal(kindOf("H = r1(x) c1"), "schedule");
});

void test("every lesson of the page has all its parts", () => {
  for (const name of readdirSync("configs/lessons")) {
    const { kind, title, question, situation, explanation, goal, reached, problems } = parseLesson(
      readFileSync(`configs/lessons/${name}`, "utf8"),
    );
    assert.equal(kind, name.endsWith(".ini") ? "experiment" : "schedule");
    assert.ok(title && question && situation.length > 0 && explanation.length > 0, name);
    assert.ok(goal && reached.length > 0 && problems.length === 0, name);
  }
});

void test("UTF-8 and UTF-16 are decoded, and other files are refused", () => {
  const wide = () => Buffer.from(`\uFEFF${TEXT}`, "utf16le");
  for (const bytes of [Buffer.from(TEXT), wide(), wide().swap16()]) assert.equal(decodeLesson(bytes), TEXT);
  for (const text of ["café au lait", "PK\0"]) assert.equal(decodeLesson(Buffer.from(text, "latin1")), undefined);
});

// scene_sql.ts - the scenes of SQL sessions.
import type { Mistake, Simulator } from "../runtime/simulator";
import type { SqlEvent, SqlGame, SqlLock, SqlStatement, SqlWait } from "../runtime/sql";
import { levelValue } from "../ui/address";
import {
  contested,
  findCycle,
  latestConflicts,
  type Arrow,
  type Deadlock,
  type Lock,
  type Mark,
  type Scene,
  type Script,
  type Table,
  type Turn,
  type Wait,
} from "./scene";

function turnsOf(statements: SqlStatement[]): SqlStatement[][] {
  const turns: SqlStatement[][] = [[]];
  for (const statement of statements) {
    turns.at(-1)?.push(statement);
    if (statement.last) turns.push([]);
  }
  return turns.slice(0, -1);
}

/** The statement that counts in a turn. */
function mainOf(turn: SqlStatement[]): SqlStatement | undefined {
  return turn.filter(({ verb }) => verb !== "client").at(-1) ?? turn.at(-1);
}

const CONDITION_WORDS: Record<string, string> = { if: "only if ", elif: "or else, if ", else: "otherwise" };

/** Removes the colon before each variable. Strings and casts keep their colons. */
const withoutColons = (test: string) => test.replace(/('[^']*'|::)|:(?=\w)/g, "$1");

/** Shows the commands of psql as prose, and indents what a condition guards. */
function displayed(turns: SqlStatement[][]): Turn[] {
  let depth = 0;
  return turns.map((turn) =>
    turn.flatMap((each): Turn => {
      const isMinor = each !== mainOf(turn);
      const [, command, test = ""] = /^\\(if|elif|else|endif)\b\s*(.*)/s.exec(each.text) ?? [];
      if (!command) return [{ text: each.verb === "client" ? each.text : `${each.text};`, isMinor, depth }];

      if (command !== "if") depth--;
      if (command === "endif") return [];

      const line = { text: `${CONDITION_WORDS[command]}${withoutColons(test)}:`, isMinor, isProse: true, depth };
      depth++;
      return [line];
    }),
  );
}

/** The session and the turn of each step. */
function placesOf({ sessions, play }: SqlGame) {
  const queues = sessions.map(({ statements }, session) =>
    turnsOf(statements).flatMap((own, turn) => own.map((each) => ({ session, turn, isMain: each === mainOf(own) }))),
  );
  return play.steps.map((step) => {
    const session = sessions.findIndex(({ name }) => name === step.session);
    return queues[session]?.shift();
  });
}

/** The cells that a step has written, also if it was rolled back later. */
function changedCells({ tables, undone }: SqlGame, step: number) {
  const changed = [];
  for (const { name, columns, rows } of tables) {
    const stored = rows.flatMap(({ versions }) =>
      versions.map((version, i) => ({ ...version, before: versions[i - 1]?.cells })),
    );
    const writes = [...stored, ...undone.filter(({ table }) => table === name)];

    for (const { writer, cells, before } of writes) {
      if (writer !== step || !cells) continue;
      for (const [index, value] of cells.entries()) {
        if (value !== before?.[index]) changed.push({ table: name, column: columns[index] ?? "", value });
      }
    }
  }
  return changed;
}

function rowCount(rows: number): string {
  if (rows === 0) return "no row";
  return rows === 1 ? "1 row" : `${rows} rows`;
}

function readBrief(rows: number, firstRow: string[]): string {
  if (rows === 0) return "no row";
  if (rows === 1 && firstRow.length <= 2) return `sees ${firstRow.join(", ")}`;
  return `sees ${rowCount(rows)}`;
}

function writeBrief(verb: string, rows: number, cells: { value: string }[]): string {
  if (verb === "update" && cells.length === 1) return `sets ${cells[0]?.value}`;
  if (verb !== "update" && rows === 1) return `${verb}s`;
  return `${verb}s ${rowCount(rows)}`;
}

/** Whether the session's statement before this step has left no transaction open. */
function followsEnd({ play, details }: SqlGame, number: number): boolean {
  const own = play.steps[number]?.session;
  const earlier = play.steps.slice(0, number);
  const previous = earlier.findLastIndex(({ session, outcome }) => session === own && outcome !== "skipped");
  return details[previous]?.staysOpen === false;
}

function outcomeOf(game: SqlGame, number: number): Pick<Mark, "kind" | "brief" | "ends" | "autocommit"> {
  const step = game.play.steps[number];
  const detail = game.details[number];
  if (!step || !detail || step.outcome === "skipped") return { kind: "skipped", brief: "skipped" };

  const { verb, first, ignored, rollsBack, staysOpen } = detail;
  if (ignored) return { kind: "skipped", brief: "ignored" };
  const hasNothingToCommit = verb === "commit" && followsEnd(game, number);
  if (step.outcome === "error") {
    const aborts = rollsBack && !hasNothingToCommit;
    return aborts ? { kind: "failed", brief: "aborted", ends: "abort" } : { kind: "failed", brief: "fails" };
  }
  if (verb === "rollback" || rollsBack) return { kind: "done", brief: "rolls back", ends: "rollback" };

  if (hasNothingToCommit) return { kind: "skipped", brief: "no effect" };
  if (verb === "commit") return { kind: "done", brief: "commits", ends: "commit" };

  const autocommits = !staysOpen && verb !== "client" && verb !== "other";
  const ending: Partial<Mark> = autocommits ? { ends: "commit", autocommit: step.count ? "write" : "read" } : {};
  if (step.count !== null) {
    return { kind: "done", brief: writeBrief(verb, step.count, changedCells(game, number)), ...ending };
  }
  if (verb === "select" && step.rows) return { kind: "reads", brief: readBrief(step.rows.length, first), ...ending };
  return { kind: "done", brief: "done", ...ending };
}

/** The view has no numbers of steps. */
function tidy(sentence: string): string {
  return `${sentence.replace(/ \(step \d+\)/g, "")}.`;
}

const LONG_FORMS: Record<string, string> = {
  done: "runs the statement",
  "no row": "finds no row",
  inserts: "inserts a row",
  deletes: "deletes a row",
};

/** A mark's brief with the names of the columns. */
function actionWords(game: SqlGame, number: number, { brief, kind }: Mark): string {
  const [cell] = changedCells(game, number);
  const { columns, rows } = game.play.steps[number] ?? {};
  const values = game.details[number]?.first.map((value, column) => `${columns?.[column] ?? ""} = ${value}`) ?? [];
  if (kind === "reads" && rows?.length === 1) return `sees ${values.slice(0, 5).join(", ")}`;
  if (cell && brief.startsWith("sets")) return `sets ${cell.column} to ${cell.value}`;

  const words = LONG_FORMS[brief] ?? brief;
  return cell && brief.startsWith("inserts") ? `${words} into ${cell.table}` : words;
}

/** Leaves the rows out of the long reason for a failure under SSI. */
function briefReason(why: string): string {
  if (!why.includes("; a serial order needs each reader")) return why;
  return why
    .replace(/ read [^;]*?, and did not see (\S+ \w+) of [^;]*/g, " did not see $1")
    .replace("; a serial order needs each reader before its writer, which may", ". A serial order may");
}

function sentenceOf(game: SqlGame, event: SqlEvent, mark: Mark | undefined): string | undefined {
  const step = game.play.steps[event.step ?? -1];
  if (event.kind === "broken" || event.kind === "deadlock") return undefined;
  if (!step) return tidy(event.sentence.charAt(0).toUpperCase() + event.sentence.slice(1));
  if (event.kind === "put off") return `${step.session} still waits, so the statement is put off.`;

  if (!mark) return undefined;
  if (mark.kind === "waits") return tidy(event.sentence);
  if (step.outcome === "error")
    return tidy(`${briefReason(step.why ?? step.message ?? "")} (error ${step.code ?? ""})`);
  if (mark.brief === "no effect") return `${step.session} has no open transaction to commit.`;
  if (mark.kind === "skipped") return `${step.session} skips the statement.`;

  let sentence = `${step.session} `;
  if (event.kind === "resumed") sentence += "goes on and ";
  sentence += `${actionWords(game, event.step ?? -1, mark)}.`;
  if (mark.autocommit === "write") sentence += " No transaction is open, so this commits at once.";
  return sentence;
}

/** A read mark of SERIALIZABLE is left out, because it blocks nothing. */
function locksOf(locks: SqlLock[]): Lock[] {
  return locks
    .filter(({ mode }) => !mode.includes("SIREAD"))
    .map((lock) => ({ ...lock, on: lock.on.replace(/^the /, ""), mode: lock.mode.replace(/^an? | lock$/g, "") }));
}

/** The names of the locks, without the table or index if all have the same. A string key needs no column name. */
function shortNames(names: string[]): string[] {
  const locks = names.map((name) => {
    const [, key, table] = /^the (?:row |entry )?(.* = .*) (?:of|in) (.*)$/s.exec(name) ?? [];
    return { name, key, table };
  });
  const isShared = locks.every(({ table }) => table === locks[0]?.table);

  return locks.map(({ name, key, table = "" }) => {
    if (key === undefined) return name.replace(/^the /, "");
    const shortKey = key.replace(/\w+ = (?=')/g, "").replace(/^(gap before )\w+ = /, "$1");
    return isShared ? shortKey : `${table.replace("the index ", "")}: ${shortKey}`;
  });
}

/** A lock keeps its short name from a deadlock to the waits that remain. */
function waitReader(game: SqlGame, places: ReturnType<typeof placesOf>): (wait: SqlWait) => Wait {
  const all = [...game.deadlocks.flatMap(({ cycle, waits }) => [...cycle, ...waits]), ...game.waits];
  const names = [...new Set(all.map(({ on }) => on))];
  const short = shortNames(names);
  return ({ step, on, ...edge }) => ({ ...edge, turn: places[step]?.turn ?? 0, on: short[names.indexOf(on)] ?? on });
}

function tablesOf(game: SqlGame, sessionOf: (step: number | null) => number | undefined): Table[] {
  const isQuery = (step: number | null) => game.details[step ?? -1]?.verb === "select";
  const rules = game.invariants.filter(({ name }) => game.play.broken.includes(name));
  const words = rules.flatMap(({ query }) => query.toLowerCase().split(/[^\p{L}\p{N}_$]+/u));

  return game.tables.map((table) => ({
    ...table,
    isGuilty: words.includes(table.name.toLowerCase()),
    rows: table.rows.map(({ versions, locks }) => ({
      locks: locksOf(locks),
      versions: versions.map(({ cells, writer, committed, readers }) => ({
        cells,
        writer: sessionOf(writer),
        state: committed ? "committed" : "not committed",
        seenBy: [...new Set(readers.filter(isQuery).flatMap((step) => sessionOf(step) ?? []))],
      })),
    })),
  }));
}

function verdictOf({ play, verdict }: SqlGame): string {
  if (play.serializable === null) return "No transaction has committed.";
  if (play.serializable) return "The run is serializable.";

  // "no: write skew (T1, T2)" becomes ": write skew".
  const anomaly = verdict.slice("no".length).replace(/( \([^()]*\))+$/, "");
  return `Not serializable${anomaly}.`;
}

function finalOf({ tables }: SqlGame): string {
  const rowsOf = ({ rows }: SqlGame["tables"][0]) =>
    rows.flatMap(({ versions }) => {
      const newest = versions.findLast(({ committed }) => committed);
      return newest?.cells?.join(", ") ?? [];
    });
  return tables.map((table) => `${table.name}: ${rowsOf(table).slice(0, 6).join("; ") || "no rows"}`).join("\n");
}

/** The conflicts on rows. If only the certifier finds a cycle, such as one through a search, its cycle is taken. */
function conflictsOf({ play, conflicts, cycle }: SqlGame, marks: Mark[], marksOf: number[][]): Arrow[] {
  const arrows = conflicts
    .filter(({ from, to }) => play.steps[from]?.outcome === "ok" && play.steps[to]?.outcome === "ok")
    .map((arrow) => ({ ...arrow, from: marksOf[arrow.from]?.at(-1) ?? -1, to: marksOf[arrow.to]?.at(-1) ?? -1 }))
    .filter(({ from, to }) => from >= 0 && to >= 0);
  const onRows = arrows.filter(({ range }) => !range);
  if (cycle.length < 2 || findCycle(latestConflicts({ marks, conflicts: onRows })).length > 0) return onRows;

  const commitOf = (session: number) =>
    marks.findLastIndex((mark) => mark.session === session && mark.ends === "commit");
  return cycle.map((first, index) => {
    const second = cycle[(index + 1) % cycle.length] ?? first;
    const joins = ({ from, to }: Arrow) => marks[from]?.session === first && marks[to]?.session === second;
    const { from = commitOf(first), to = commitOf(second) } = [...onRows, ...arrows].find(joins) ?? {};
    return { from, to, first, second };
  });
}

type Place = ReturnType<typeof placesOf>[number];

function markOf(game: SqlGame, { kind, step }: SqlEvent, place: Place): Mark | undefined {
  if (!place || step === null) return undefined;
  if (kind === "waits" || kind === "pauses") return { ...place, kind: "waits", brief: kind };
  if (kind !== "done" && kind !== "resumed") return undefined;

  const outcome = outcomeOf(game, step);
  const isNotable = place.isMain || outcome.kind === "failed" || kind === "resumed";
  if (!isNotable) return undefined;
  return { ...place, ...outcome, code: game.play.steps[step]?.code ?? undefined };
}

export function sqlScene(game: SqlGame, order: number[]): Scene {
  const { play } = game;
  const places = placesOf(game);
  const waitOf = waitReader(game, places);
  const marks: Mark[] = [];
  const marksOf = play.steps.map((): number[] => []);
  const clicked = places.filter((place) => place?.session === order.at(-1)).at(-1);
  const sentences = new Set<string>();
  const deadlocks: Deadlock[] = [];
  let fresh: number | undefined;

  for (const event of play.events) {
    const step = event.step ?? -1;
    const place = places[step];
    const mark = markOf(game, event, place);
    if (event.kind === "deadlock") {
      const { cycle = [], waits = [] } = game.deadlocks[deadlocks.length] ?? {};
      deadlocks.push({ at: marks.length, cycle: cycle.map(waitOf), waits: waits.map(waitOf) });
    }

    const isClicked = place && place.session === clicked?.session && place.turn === clicked.turn;
    const isShown = mark || place?.isMain;
    if (isClicked && isShown) fresh ??= marks.length;

    const sentence = sentenceOf(game, event, mark);
    if (fresh !== undefined && sentence !== undefined) sentences.add(sentence);
    if (mark) {
      marksOf[step]?.push(marks.length);
      marks.push({ ...mark, sentence });
    }
  }

  // The holders come first, then the waiters in order of arrival.
  const since = ({ session, waits }: Lock) => (waits ? marks.findLastIndex((mark) => mark.session === session) : -1);
  return {
    marks,
    fresh: fresh ?? marks.length,
    sentences: [...sentences],
    tables: tablesOf(game, (step) => places[step ?? -1]?.session),
    locks: contested(locksOf(game.locks)).sort((a, b) => since(a) - since(b)),
    index: game.index,
    bookkeeping: [],
    invariants: game.invariants.map(({ name }) => name),
    broken: play.broken,
    conflicts: conflictsOf(game, marks, marksOf),
    undoneConflicts: [],
    abortedReads: [],
    waits: game.waits.map(waitOf),
    deadlocks,
    victimRule: game.victimRule,
    level: levelValue(play.level),
    serializable: play.serializable,
    verdict: verdictOf(game),
    notes: play.note ? [`Note: ${play.note}.`] : [],
    final: finalOf(game),
  };
}

/** The editor counts the columns of a mistake in bytes, but SQL counts characters. */
function inBytes(text: string, mistake: Mistake): Mistake[] {
  if (!mistake.column) return [mistake];

  const line = text.split("\n")[mistake.line - 1] ?? "";
  const before = Array.from(line).slice(0, mistake.column - 1);
  return [{ ...mistake, column: new TextEncoder().encode(before.join("")).length + 1 }];
}

/** A comment `-- broken:` belongs to the nearest invariant above it. */
function verdictsOf(text: string, { invariants }: SqlGame): Map<string, string> {
  const verdicts = new Map<string, string>();
  for (const [index, content] of text.split(/\r\n?|\n/).entries()) {
    const words = /^\s*--\s*broken:\s*(.*\S)/i.exec(content)?.[1];
    const rule = invariants.filter(({ line }) => line <= index).at(-1);
    if (words && rule) verdicts.set(rule.name, words);
  }
  return verdicts;
}

export function readSql(simulator: Simulator, text: string, algorithm: string, options: string[]): Script | Mistake[] {
  const start = simulator.playSql(text, algorithm, options, []);
  if ("mistake" in start) return inBytes(text, start.mistake);

  const ends = start.sessions.flatMap(({ statements }, session) =>
    statements.filter(({ last }) => last).map((statement) => ({ ...statement, session })),
  );
  const written = ends.sort((a, b) => a.line - b.line || a.column - b.column).map(({ session }) => session);

  // A statement is compiled when it runs, so only a whole play finds a wrong column.
  const whole = simulator.playSql(text, algorithm, options, written);
  if ("mistake" in whole) return inBytes(text, whole.mistake);

  return {
    sessions: start.sessions.map(({ name, statements }) => ({ name, turns: displayed(turnsOf(statements)) })),
    verdicts: verdictsOf(text, start),
    written,
    levels: whole.levels.map((level) => (level === whole.play.level ? null : levelValue(level))),
    play(order) {
      const game = simulator.playSql(text, algorithm, options, order);
      if ("mistake" in game) return inBytes(text, game.mistake);

      // An abort removes the victim's versions, so its cycle is taken from the play before the click.
      const scene = sqlScene(game, order);
      if (!scene.marks.slice(scene.fresh).some(({ ends }) => ends === "abort")) return scene;
      const earlier = order.slice(0, -1);
      const before = simulator.playSql(text, algorithm, options, earlier);
      if ("mistake" in before) return scene;
      return { ...scene, undoneConflicts: findCycle(latestConflicts(sqlScene(before, earlier))) };
    },
  };
}

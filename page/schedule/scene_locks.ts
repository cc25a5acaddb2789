// scene_locks.ts - reads the locks and waits of a play in the short notation. `now` is the number of an event.
import { after, type Outline, type Play } from "../runtime/play";
import type { Index } from "../runtime/sql";
import { count, listed, type Deadlock, type Script, type Wait } from "./scene";

export type SessionOf = (transaction: number) => number;

/** The step at which a transaction waits. The request that closes a cycle may get its event only after the deadlock. */
function waitingStep({ events }: Play, now: number, transaction: number): number {
  const isOwn = (event: Play["events"][0]) => event.transaction === transaction && event.kind !== "put_off";
  const latest = events.slice(0, now + 1).findLast(isOwn);
  const request = latest?.outcome === "wait" ? latest : events.slice(now).find(isOwn);
  return request?.step ?? -1;
}

/** The transaction's request, and the holders and earlier requests of the same resource. */
function queueOf({ states }: Play, now: number, transaction: number | undefined) {
  const locks = after(states.locks, now);
  const place = locks.findIndex((lock) => lock.transaction === transaction && !lock.granted);
  const request = locks[place];
  const ahead = locks.filter(({ granted }, i) => granted || i < place).filter(({ on }) => on === request?.on);
  return { request, ahead };
}

/** Reads the wait-for graph after an event from the program's waits. `cycle` is empty unless the event is a deadlock. */
export function waitsAfter(play: Play, { steps }: Outline, now: number, sessionOf: SessionOf): Omit<Deadlock, "at"> {
  const waitsOf = (transaction: number, blockers: number[]): Wait[] => {
    const step = waitingStep(play, now, transaction);
    const turn = count(play.program.slice(0, step), (each) => each.transaction === transaction);
    const { request, ahead } = queueOf(play, now, transaction);
    const on = request?.on ?? steps[step]?.row ?? "";

    return blockers.map((blocker) => {
      const obstacles = ahead.filter((lock) => lock.transaction === blocker);
      const isQueued = obstacles.length > 0 && !obstacles.some(({ granted }) => granted);
      return { session: sessionOf(transaction), turn, blocker: sessionOf(blocker), on, isQueued };
    });
  };

  const members = play.events[now]?.cycle ?? [];
  const waiters = new Set(after(play.states.waits, now).map(({ transaction }) => transaction));
  return {
    cycle: members.flatMap((member, i) => waitsOf(member, [members[(i + 1) % members.length] ?? member])),
    waits: [...waiters].flatMap((waiter) => waitsOf(waiter, blockersOf(play, now, waiter))),
  };
}

function blockersOf({ states }: Play, now: number, transaction: number): number[] {
  return after(states.waits, now)
    .filter((wait) => wait.transaction === transaction)
    .map((wait) => wait.for);
}

/** Why a lock request waits. The algorithm names the blockers, so no table of modes is needed here. */
export function waitSentence(play: Play, now: number): string | undefined {
  const { transaction = 0 } = play.events[now] ?? {};
  const blockers = blockersOf(play, now, transaction);
  const { request, ahead } = queueOf(play, now, transaction);
  // A blocker that upgrades is listed twice, and its request is the stronger lock.
  const obstacles = blockers.flatMap((blocker) => ahead.filter((lock) => lock.transaction === blocker).at(-1) ?? []);
  if (!request || obstacles.length === 0) return undefined;

  const modesOf = (locks: typeof obstacles) => listed([...new Set(locks.map(({ mode }) => mode))]);
  const held = modesOf(obstacles.filter(({ granted }) => granted));
  const queued = modesOf(obstacles.filter(({ granted }) => !granted));
  const lead = `T${transaction} waits for ${listed(blockers.map((blocker) => `T${blocker}`))}`;
  const queueReason = `may not pass the ${queued} ahead of it`;
  if (held && queued) return `${lead}: ${request.mode} conflicts with ${held}, and ${queueReason}.`;
  if (held) return `${lead}: ${request.mode} conflicts with ${held}.`;

  const fits = !ahead.some((lock) => lock.granted && blockers.includes(lock.transaction));
  if (fits) return `${lead}. Its ${request.mode} fits all holders, but it ${queueReason}.`;
  return `${lead}. Its ${request.mode} ${queueReason}.`;
}

export function treeOf(outline: Outline, parent: string | null = null, depth = 0): NonNullable<Script["tree"]> {
  const children = outline.rows.filter((row) => row.parent === parent);
  if (parent !== null) children.sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true }));
  return children.flatMap(({ name }) => [{ name, depth }, ...treeOf(outline, name, depth + 1)]);
}

/** The index of a gap that has a waiter, or else of any locked gap. */
export function indexOf(play: Play, { rows, steps }: Outline, now: number, sessionOf: SessionOf): Index | null {
  const all = after(play.states.locks, now).filter(({ mode, granted }) => !granted || mode !== "insert");
  const gap = all.find(({ gap, granted }) => gap && !granted) ?? all.find(({ gap }) => gap);
  if (!gap) return null;

  const locks = all.filter(({ table, site }) => table === gap.table && site === gap.site);
  const stored = after(play.states.versions, now).filter(({ value }) => value !== null);
  const bounds = new Set([...stored, ...locks.filter(({ gap }) => gap)].map(({ row }) => row));
  const entries = rows
    .filter(({ name, table }) => bounds.has(name) && table === (gap.table ?? null))
    .filter(({ site }) => site === (gap.site ?? site))
    .sort((a, b) => a.id - b.id)
    .map(({ name }) => name);

  return {
    table: gap.table ?? "",
    columns: [],
    size: entries.length,
    locks: locks.flatMap(({ row, gap, granted, transaction }) => {
      const isLastGap = row === null && gap;
      const place = isLastGap ? entries.length : entries.indexOf(row ?? "");
      if (place < 0) return [];

      const step = gap && !granted ? steps[waitingStep(play, now, transaction)] : undefined;
      const keys = {
        entry: [row ?? ""],
        before: [entries[place - 1] ?? ""],
        inserts: step?.inserts ? [step.row ?? ""] : null,
      };
      return { session: sessionOf(transaction), place, gap, waits: !granted, ...keys };
    }),
  };
}

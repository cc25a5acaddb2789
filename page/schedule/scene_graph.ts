// scene_graph.ts - the precedence graph of a schedule without values, while it runs.
//
// The judge knows only committed transactions, and this graph includes the unfinished ones. Each write stores a value
// of its own, so the play tells which version a read saw. The store's chains give the order of the versions.
import { after, type Play, type PlayEvent } from "../runtime/play";
import { isUndone, type Arrow, type Mark } from "./scene";

/** A mark with its event, and the number of that event. */
interface Marked {
  mark: Mark;
  event: PlayEvent;
  index: number;
}

/** Each row's versions, oldest first, with the mark at which each entered the store. The store frees old versions, and
 * may put a new one below another. */
function historiesOf({ states }: Play, marked: Marked[]) {
  const histories = new Map<string, { value: number | null; since: number }[]>();
  for (const [since, { index }] of marked.entries()) {
    const stored = after(states.versions, index).filter(({ state, writer }) => state !== "private" && writer !== null);
    const above = new Map<string, number>();
    for (const { row, value } of stored.reverse()) {
      const history = histories.get(row) ?? [];
      const known = history.findIndex((version) => version.value === value);
      const place = known >= 0 ? known : (above.get(row) ?? history.length);
      if (known < 0) history.splice(place, 0, { value, since });
      histories.set(row, history);
      above.set(row, place);
    }
  }
  return histories;
}

/** A read ranks between the version that it saw and the next. An access to a private version does not count. */
function accessesOf(play: Play, marked: Marked[]) {
  const histories = historiesOf(play, marked);
  const marks = marked.map(({ mark }) => mark);
  const written = new Set(marked.flatMap(({ event }) => event.wrote?.map(String) ?? []));
  return marked.flatMap(({ mark: { session }, event: { outcome, wrote, step = -1, transaction = 0 } }, mark) => {
    if (outcome !== "ok" || isUndone({ marks }, mark)) return [];
    return (wrote ?? play.steps[step]?.rows ?? []).flatMap(([row, value]) => {
      const access = { row, mark, session, name: `T${transaction}`, writes: !!wrote, value };
      // Without control, the judge goes by the order of the steps.
      if (play.algorithm === "none") return { ...access, since: mark, rank: mark };
      const history = histories.get(row) ?? [];
      const place = history.findIndex((version) => version.value === value);
      if (place < 0 && written.has(String([row, value]))) return [];
      const since = Math.max(mark, history[place]?.since ?? 0);
      return { ...access, since, rank: wrote ? place : place + 0.5 };
    });
  });
}

type Access = ReturnType<typeof accessesOf>[0];

function reasonOf(a: Access, b: Access): string {
  const { row } = a;
  if (!b.writes)
    return a.value === b.value
      ? `${b.name} reads the ${row} that ${a.name} wrote`
      : `${b.name} reads ${row} after ${a.name} wrote it`;
  if (a.since > b.since) return `${a.name} ${a.writes ? "writes" : "reads"} an older ${row} than ${b.name} wrote`;
  return `${b.name} overwrites the ${row} that ${a.name} ${a.writes ? "wrote" : "read"}`;
}

/** The first conflict on each row for each pair of sessions, the oldest first. */
export function precedence(play: Play, marked: Marked[]): Arrow[] {
  const accesses = accessesOf(play, marked).sort((a, b) => a.since - b.since);
  const arrows = new Map<string, Arrow>();
  for (const [index, later] of accesses.entries()) {
    for (const earlier of accesses.slice(0, index).reverse()) {
      if (earlier.row !== later.row || earlier.session === later.session || !(earlier.writes || later.writes)) continue;
      const [a, b] = earlier.rank < later.rank ? [earlier, later] : [later, earlier];
      const key = [a.session, b.session, a.row].join();
      if (arrows.has(key)) continue;
      const sentence = `${reasonOf(a, b)}. So ${a.name} must come before ${b.name}.`;
      arrows.set(key, {
        from: a.mark,
        to: b.mark,
        first: a.session,
        second: b.session,
        row: a.row,
        since: later.since,
        sentence,
      });
    }
  }
  return [...arrows.values()];
}

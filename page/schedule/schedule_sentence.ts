// schedule_sentence.ts - what the bar below the stage says about a scene.
import { freshConflicts } from "./picture_graph";
import { findCycle, listed, nameOf, type Scene, type Script } from "./scene";

export interface Saying {
  lead?: string;
  words: string;
  /** A rule is broken. */
  isBad?: boolean;
}

const OPENINGS = {
  graph: "Two steps conflict if they use the same row and one of them writes.",
  locks: "A request is granted if it fits the holders and the queue.",
};

function sharedRead({ tables }: Scene): string | undefined {
  for (const { columns, rows } of tables) {
    for (const { versions } of rows) {
      const [seen, ...later] = versions.filter(({ state }) => state === "committed");
      const column = columns.findIndex((_, k) => seen?.cells?.[k] !== later[0]?.cells?.[k]);
      if (
        column >= 0 &&
        seen?.seenBy.length === 2 &&
        seen.seenBy.every((reader) => later.some(({ writer }) => writer === reader))
      )
        return `Both saw ${columns[column] ?? ""}\u00a0=\u00a0${seen.cells?.[column] ?? ""}, and both changed that row.`;
    }
  }
  return undefined;
}

function blockedInsert(script: Script, { index, marks, fresh }: Scene): string | undefined {
  const insert = index?.locks.find(({ inserts, session }) => inserts && session === marks[fresh]?.session);
  const holders = new Set(
    index?.locks.flatMap(({ gap, waits, place, session }) => (gap && !waits && place === insert?.place ? session : [])),
  );
  const isShared = holders.delete(insert?.session ?? -1);
  if (!insert?.inserts || holders.size === 0) return undefined;
  const owners = listed([...holders].map((session) => `${nameOf(script, session)}’s`));
  const lead = isShared ? `${holders.size > 1 ? "All" : "Both"} locked the gap.` : "The gap is locked.";
  return `${lead} ${nameOf(script, insert.session)}’s ${insert.inserts.join(", ")} cannot get past ${owners} lock.`;
}

/** Keeps the conclusion of the program's long reason for an abort under SSI. The reads stay unless the graph shows them. */
function shortened(sentence: string, { undoneConflicts }: Scene): string {
  const plain = sentence.replace(/; T\d+ is refused\.$/, ".");
  const parts =
    /^(.*\. )(.*); neither reader saw the change, so a serial order needs ([^;,.]*)(, which is impossible)?/.exec(
      plain,
    );
  if (!parts) return plain;

  const [, refusal = "", reads = "", order = "", isCycle] = parts;
  const evidence = undoneConflicts.length > 0 ? "" : `${reads}. `;
  const danger = isCycle ? "is impossible" : "risks a cycle";
  return `${refusal}${evidence}A serial order needs ${order}, which ${danger}.`;
}

/** The verdict that follows the sentence of the last step. */
function sheetVerdict(script: Script, { abortedReads: [read], marks, fresh, serializable, verdict }: Scene): string {
  if (read && serializable === false) {
    const source = `${nameOf(script, read.first)}’s ${read.row ?? ""}`;
    return `The result is not serializable: ${nameOf(script, read.second)} read ${source}, which was never committed.`;
  }
  const explainsAbort = marks.slice(fresh).some(({ ends }) => ends === "abort");
  return explainsAbort && serializable ? "The rest is serializable." : verdict;
}

/** A run that ends well owes that to its last failure, if it has one. */
function lastWords(scene: Scene, isBad: boolean): string {
  const failure = scene.marks.filter(({ kind }) => kind === "failed").at(-1)?.sentence;
  if (!failure || isBad) return scene.verdict;
  return shortened(failure, scene);
}

export function sayingOf(script: Script, scene: Scene, hasEnded: boolean): Saying {
  const { marks, broken, invariants, serializable, verdict } = scene;
  const latest = scene.sentences.map((sentence) => shortened(sentence, scene)).join(" ");
  if (marks.length === 0 && !latest)
    return { words: script.sheet ? OPENINGS[script.sheet] : "Who runs next? You decide." };
  if (broken.length > 0) {
    const leads = broken.map(
      (name) => script.verdicts?.get(name)?.replace(/[^.!?]$/u, "$&.") ?? `You broke “${name}”.`,
    );
    return {
      lead: leads.join(" "),
      words: serializable === false ? (sharedRead(scene) ?? verdict) : latest,
      isBad: true,
    };
  }
  const cycle = script.sheet === "graph" ? findCycle(scene.conflicts) : [];
  if (cycle.length > 0) {
    const order = listed(
      cycle.map(
        ({ first, second }, i) =>
          `${nameOf(script, first)}${i > 0 ? "" : " must come"} before ${nameOf(script, second)}`,
      ),
    );
    return {
      lead: scene.endsWell ? "Not conflict-serializable if all commit." : "Not conflict-serializable.",
      words: `${order}.`,
      isBad: !scene.endsWell,
    };
  }
  const isBad = invariants.length === 0 && serializable === false;
  if (hasEnded && (script.sheet !== "locks" || serializable !== null)) {
    const words = script.sheet ? `${latest} ${sheetVerdict(script, scene)}` : lastWords(scene, isBad);
    return { lead: invariants.length > 0 ? "The rule holds." : "", words, isBad };
  }
  const reasons = freshConflicts(scene)
    .slice(0, 2)
    .map(({ sentence }) => sentence)
    .join(" ");
  const isPlain = reasons && scene.sentences.length === 1 && !marks.at(-1)?.ends;
  return { words: blockedInsert(script, scene) ?? (isPlain ? reasons : `${latest} ${reasons}`.trim()), isBad };
}

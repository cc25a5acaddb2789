// captions.ts - the three captions that lead a newcomer through the hot row. It uses no DOM.
import { type Choice, HOT_ROW } from "./scenes";

export interface Caption {
  /** The pieces at odd indexes are the terms that the caption explains. */
  pieces: string[];
  /** The number of clients of the next caption. The last caption has none, and leads to lesson 1. */
  nextClients?: number;
}

/** With this many clients, optimistic control has collapsed, and the single transactions are still visible. */
const CROWD = 64;

/** From this many clients on, the attempts of optimistic control fill the CPUs, although each retry pauses first. */
const FULL = 32;

/** True of every algorithm and of any number of clients. */
const BASICS = [
  "ccsim simulates a database. A client sends transactions (the dots). Each updates the same row, the ",
  "hot row",
  ", and then ",
  "commits",
  " to make its change permanent.",
];

export function captionOf(clients: number, choices: readonly Choice[]): Caption {
  const { cpus } = HOT_ROW;
  const runs = (name: string) => choices.some(({ algorithm }) => algorithm === name);

  // The later captions describe these two algorithms, and would be false of others.
  if (!runs("2pl") || !runs("occ")) return { pieces: BASICS };
  if (clients === 1) return { pieces: BASICS, nextClients: cpus };

  if (clients < FULL) {
    const pieces = [
      `Now ${clients} clients want the hot row. `,
      "Locking",
      " makes them take turns. ",
      "Optimistic",
      " control lets them work at once, commits the first to finish, and throws the other work away.",
    ];
    return { pieces, nextClients: CROWD };
  }

  return {
    pieces: [
      `Now ${clients} clients `,
      `share ${cpus} CPUs`,
      ". Optimistic control slows down, because wasted work fills them. Locking keeps its speed: waiting needs no CPU.",
    ],
  };
}

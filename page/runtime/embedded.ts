// embedded.ts - what bundle.mjs puts into the page: the simulator, the lessons, the examples and the licences.
import { type Call, messageOf, type Reply } from "./instance";
import type { Job, JobWorker } from "./runner";
import { Simulator } from "./simulator";

export interface NamedText {
  name: string;
  text: string;
}

/** The module, compressed with gzip, in base64. */
declare const EMBEDDED_MODULE: string;
declare const EMBEDDED_WORKER: string;
declare const EMBEDDED_LESSONS: NamedText[];
declare const EMBEDDED_SCHEDULES: NamedText[];
declare const EMBEDDED_SQL: NamedText[];
declare const EMBEDDED_LECTURES: NamedText[];
declare const EMBEDDED_LICENCES: (NamedText & { licence: string })[];

/** The files of configs/lessons, sorted by name. */
export const lessons = EMBEDDED_LESSONS;
/** The files of configs/schedules, sorted by name. */
export const schedules = EMBEDDED_SCHEDULES;
/** The files of configs/sql, sorted by name. */
export const sqlExamples = EMBEDDED_SQL;
/** The configs that "Watch it run" animates. */
export const lectures = EMBEDDED_LECTURES;
/** Each work inside the page, with the short name and the text of its licence. */
export const licences = EMBEDDED_LICENCES;

export async function loadSimulator(): Promise<Simulator> {
  const packed = atob(EMBEDDED_MODULE);
  const bytes = new Uint8Array(packed.length).map((_, index) => packed.charCodeAt(index));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  const module = await WebAssembly.compile(await new Response(stream).arrayBuffer());
  // A page that is opened as a file can start a worker only from a blob.
  const script = URL.createObjectURL(new Blob([EMBEDDED_WORKER], { type: "text/javascript" }));
  return new Simulator(module, () => startWorker(script, module), navigator.hardwareConcurrency || 1);
}

function startWorker(script: string, module: WebAssembly.Module): JobWorker {
  const worker = new Worker(script);
  let failure: Error | undefined;
  let rejectJob: ((error: Error) => void) | undefined;
  const fail = (message: string) => {
    worker.terminate();
    failure = new Error(message);
    rejectJob?.(failure);
  };
  worker.onerror = () => {
    fail("The browser could not run the simulator in a worker. Reload the page, or try another browser.");
  };
  worker.postMessage(module);

  const send = <Answer>(job: Job | Call) =>
    new Promise<Answer>((resolve, reject) => {
      if (failure) throw failure;
      rejectJob = reject;
      worker.onmessage = ({ data }: MessageEvent<Answer>) => {
        resolve(data);
      };
      worker.postMessage(job);
    });

  return {
    run: send,
    call: (call) => send<Reply>(call).catch((error: unknown) => ({ problem: messageOf(error) })),
    stop() {
      fail("The experiment was cancelled.");
    },
  };
}

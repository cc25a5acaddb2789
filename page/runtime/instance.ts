// instance.ts - one instance of the WebAssembly module. Its functions (page.h) take text and numbers, and return JSON.
//
// The module needs little of WASI: a place for its messages, and an exit. It has no files, clock or environment.

export type Entry =
  | "algorithms"
  | "play"
  | "sql"
  | "sql_algorithm"
  | "open"
  | "keys"
  | "label"
  | "is_share"
  | "run"
  | "select"
  | "summary"
  | "conclusions"
  | "rates"
  | "trace"
  | "gap"
  | "orders"
  | "cures";
type Exports = Record<`page_${Entry}`, (...values: (number | bigint)[]) => number> & {
  memory: WebAssembly.Memory;
  _initialize(): void;
  page_allocate(bytes: number): number;
  page_free(address: number): void;
};

const WASI_BAD_FILE = 8;
const EXIT_USAGE = 2;
const decoder = new TextDecoder();

/** The input exceeds a limit of the page. The message is a whole sentence for the user. */
class Refusal extends Error {}

export class Instance {
  private exports: Exports | undefined;
  private messages = "";

  constructor(private readonly module: WebAssembly.Module) {}

  /** Throws if the module fails a check or runs out of memory. The next call then starts with fresh memory. */
  call(entry: Entry, ...values: (string | number | bigint)[]): unknown {
    this.messages = "";
    try {
      this.exports ??= this.start();
      const { exports } = this;
      const passed = values.map((value) => (typeof value === "string" ? putText(exports, value) : value));
      const answer = takeText(exports, exports[`page_${entry}`](...passed));

      for (const [index, address] of passed.entries()) {
        if (typeof values[index] === "string") exports.page_free(Number(address));
      }
      return JSON.parse(answer);
    } catch (cause) {
      this.exports = undefined;
      if (cause instanceof Refusal) throw cause;
      throw new Error(`The simulator stopped: ${this.messages.trim() || messageOf(cause)}`, { cause });
    }
  }

  private start(): Exports {
    const view = () => new DataView(exports.memory.buffer);
    const wasi: WebAssembly.ModuleImports = {
      environ_sizes_get(count: number, size: number) {
        view().setUint32(count >>> 0, 0);
        view().setUint32(size >>> 0, 0);
        return 0;
      },
      fd_write: (_file: number, parts: number, count: number, written: number) => {
        const fields = new Uint32Array(exports.memory.buffer, parts >>> 0, 2 * count);
        let total = 0;
        for (let i = 0; i < fields.length; i += 2) {
          const bytes = new Uint8Array(exports.memory.buffer, fields[i], fields[i + 1]);
          this.messages += decoder.decode(bytes);
          total += bytes.length;
        }
        view().setUint32(written >>> 0, total, true);
        return 0;
      },
      proc_exit: (code: number) => {
        if (code === EXIT_USAGE) throw new Refusal(this.messages.trim());
        throw new Error(`exit code ${code}`);
      },
    };

    for (const { name } of WebAssembly.Module.imports(this.module)) wasi[name] ??= () => WASI_BAD_FILE;
    const exports = new WebAssembly.Instance(this.module, { wasi_snapshot_preview1: wasi }).exports as Exports;
    exports._initialize();
    return exports;
  }
}

/** A call that a worker makes, and its result. */
export interface Call {
  entry: Entry;
  values: (string | number)[];
}
export type Reply = { answer: unknown } | { problem: string };

export function replyTo(instance: Instance, { entry, values }: Call): Reply {
  try {
    return { answer: instance.call(entry, ...values) };
  } catch (error) {
    return { problem: messageOf(error) };
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

// Addresses above 2 GB arrive as negative numbers. `>>> 0` makes them unsigned.
function putText(exports: Exports, text: string): number {
  // A zero byte would silently end the text. The parsers report the control character that replaces it.
  const bytes = new TextEncoder().encode(`${text.replaceAll("\0", "\x01")}\0`);
  const address = exports.page_allocate(bytes.length) >>> 0;
  new Uint8Array(exports.memory.buffer, address).set(bytes);
  return address;
}

function takeText(exports: Exports, address: number): string {
  const bytes = new Uint8Array(exports.memory.buffer, address >>> 0);
  const text = decoder.decode(bytes.subarray(0, bytes.indexOf(0)));
  exports.page_free(address);
  return text;
}

// licences.mjs - collects the licences of everything inside the page from the installed packages.
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const read = (...path) => readFileSync(join(...path), "utf8");

/** The copyright file of a Debian package. The page must not be built without it. */
function copyright(name) {
  const path = `/usr/share/doc/${name}/copyright`;
  if (!existsSync(path)) throw new Error(`${path} is missing. The page must contain this licence. Install ${name}.`);
  return read(path);
}

/** The first comment of a system header whose macros are compiled into the module. */
function headerNotice(header) {
  const files = execFileSync("clang-22", ["-M", "-include", header, "-x", "c", "/dev/null"], { encoding: "utf8" });
  const text = read(files.split(/\s+/).find((file) => file.endsWith(`/${header}`)));
  return text
    .slice(2, text.indexOf("*/"))
    .replace(/^ \* ?/gm, "")
    .trim();
}

function npmLicence(folder) {
  const { name, license } = JSON.parse(read(folder, "package.json"));
  const file = readdirSync(folder).find((entry) => /^licen[cs]e/i.test(entry));
  if (!file) throw new Error(`The package ${name} has no licence file, so it cannot be part of the page.`);
  return { name, licence: license, text: read(folder, file) };
}

/** `inputs` are the files that esbuild has read, relative to the folder `page`. */
export function collectLicences(page, inputs) {
  const packages = new Set(inputs.flatMap((path) => /.*node_modules\/(@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []));
  return [
    { name: "ccsim", licence: "GPL-3.0-or-later", text: read(page, "../LICENSE") },
    { name: "wasi-libc, with musl", licence: "MIT, Apache-2.0, BSD and CC0-1.0", text: copyright("wasi-libc") },
    {
      name: "LLVM compiler-rt",
      licence: "Apache-2.0 WITH LLVM-exception",
      text: copyright("libclang-rt-22-dev-wasm32") + read("/usr/share/common-licenses/Apache-2.0"),
    },
    { name: "uthash", licence: "BSD-1-Clause", text: headerNotice("uthash.h") },
    { name: "sys/queue.h", licence: "BSD-3-Clause", text: headerNotice("sys/queue.h") },
    { name: "jansson.h", licence: "MIT", text: copyright("libjansson-dev") },
    ...[...packages].sort().map((folder) => npmLicence(join(page, folder))),
  ];
}

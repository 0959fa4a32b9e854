/**
 * Holds scripts and styles to the oldest Safari that Klubba supports, on a Mac and on iOS, by MDN's compatibility data.
 *
 *     node scripts/js_tools/browser-floor.mjs LIBRARY
 *
 * LIBRARY is the editor's bundle. browser-floor.json has the version, and the newer features that may be used anyway.
 */
import { readdirSync, readFileSync } from "node:fs";
import { data, isMissing, settings } from "./compat-data.mjs";
import { findScriptFeatures } from "./script-features.mjs";
import { findStyleFeatures } from "./style-features.mjs";

const LIBRARY_NAME = "the editor's library";

const listFiles = (folder, ending) =>
  readdirSync(folder, { recursive: true })
    .filter((name) => name.endsWith(ending))
    .map((name) => `${folder}/${name}`);

const [library] = process.argv.slice(2);
if (!library) throw new Error("The editor's library is not installed. Run make dev.");
const uses = [
  ...findScriptFeatures([...listFiles("static", ".js"), library]),
  ...[...listFiles("static", ".css"), ...listFiles("templates", ".css")].flatMap((file) =>
    findStyleFeatures(file, readFileSync(file, "utf8")),
  ),
]
  .filter(({ feature }) => isMissing(feature))
  .map((use) => (use.file === library ? { ...use, file: LIBRARY_NAME } : use));

const covers = (entry, { feature, file }) =>
  Boolean(entry.because) &&
  entry.features.some((name) => `${feature}.`.startsWith(`${name}.`)) &&
  (entry.in ?? [file]).includes(file);
const faults = new Set([
  ...uses
    .filter((use) => !settings.allowed.some((entry) => covers(entry, use)))
    .map(({ file, line, feature }) => `${file}:${line}: ${feature} is missing in Safari ${settings.floor}`),
  ...settings.allowed
    .flatMap((entry) => entry.features.map((feature) => ({ ...entry, features: [feature] })))
    .filter((entry) => !uses.some((use) => covers(entry, use)))
    .map(({ features }) => `browser-floor.json: ${features} needs no exception`),
]);
for (const fault of faults) console.error(fault);
if (faults.size) {
  console.error(`By compatibility data ${data.__meta.version}. See "Browsers" in docs/development/ui.md.`);
  process.exitCode = 1;
}

/**
 * Answers from MDN's compatibility data whether the oldest supported Safari has a feature.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";

/** Loads a package from where js_tools.sh installs them. */
export const requireTool = createRequire(resolve(".cache/js-tools/package.json"));
export const data = requireTool("@mdn/browser-compat-data");
export const settings = JSON.parse(readFileSync(new URL("browser-floor.json", import.meta.url), "utf8"));

/** @param {string} feature such as "api.Element.checkVisibility" */
export const lookUp = (feature) =>
  feature.split(".").reduce((node, key) => (node && Object.hasOwn(node, key) ? node[key] : undefined), data);

/** @param {string | false | undefined} version such as "16.4", "≤13.1" or "preview" */
const isReached = (version) =>
  /\d/.test(version || "") && version.replace("≤", "").localeCompare(settings.floor, "en", { numeric: true }) <= 0;

/** A partial implementation counts; one under another name or behind a flag does not. */
const isSupported = (statement) =>
  isReached(statement.version_added) &&
  !(isReached(statement.version_removed) || statement.prefix || statement.alternative_name || statement.flags);

/** @param {string} feature @returns {boolean} false also for what the data does not know */
export function isMissing(feature) {
  const support = lookUp(feature)?.__compat?.support;
  return (
    Boolean(support) && ![support.safari, support.safari_ios].every((browser) => [browser].flat().some(isSupported))
  );
}

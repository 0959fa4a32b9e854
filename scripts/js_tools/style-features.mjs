/**
 * Lists the features that a style sheet uses, by their names in the compatibility data.
 */
import { data, lookUp, requireTool } from "./compat-data.mjs";

const { parse, walk } = requireTool("css-tree");

const findFunction = (name) =>
  [`css.types.${name}`, ...Object.keys(data.css.types).map((type) => `css.types.${type}.${name}`)]
    .filter(lookUp)
    .slice(0, 1);

/** A property counts as present if the same rule also has it with Safari's prefix. */
const hasPrefixedTwin = ({ property }, block) =>
  block?.children.some((other) => other.property === `-webkit-${property}`);

/** @param node of css-tree @param context the nodes around it */
function findInNode(node, { atrule, block, declaration, rule, function: outer }) {
  switch (node.type) {
    case "Atrule":
      return [`css.at-rules.${node.name}`, ...(rule ? ["css.selectors.nesting"] : [])];
    case "Feature":
      return [`css.at-rules.${atrule.name}.${node.name.replace(/^(?:min|max)-/, "")}`];
    case "Rule":
      return rule ? ["css.selectors.nesting"] : [];
    case "Raw": // a nested rule without &, which the parser does not read
      return rule && !declaration && node.value.includes("{") ? ["css.selectors.nesting"] : [];
    case "PseudoClassSelector":
    case "PseudoElementSelector":
      // :is() forgives what the browser does not know, and goes on with the class of core/popover.js.
      if (outer?.name === "is" && outer.children.first.children.size > 1 && node.name === "popover-open") return [];
      return [`css.selectors.${node.name}`];
    case "Declaration":
      if (hasPrefixedTwin(node, block)) return [];
      return [rule ? `css.properties.${node.property}` : `css.at-rules.${atrule.name}.${node.property}`];
    case "Identifier":
      return declaration && !hasPrefixedTwin(declaration, block)
        ? [`css.properties.${declaration.property}.${node.name}`]
        : [];
    case "Function":
      return findFunction(node.name);
    case "Dimension":
      return [`css.types.length.${node.unit}`];
    default:
      return [];
  }
}

/** @param {string} file @param {string} text @returns {{file: string, line: number, feature: string}[]} */
export function findStyleFeatures(file, text) {
  const uses = [];
  walk(parse(text, { positions: true, parseCustomProperty: true }), function (node) {
    if (node.type === "AtrulePrelude" && this.atrule.name === "supports") return this.skip; // a question, not a use
    for (const feature of findInNode(node, this)) uses.push({ file, line: node.loc.start.line, feature });
    return undefined;
  });
  return uses;
}

/**
 * Lists the features that scripts use, by their names in the compatibility data. TypeScript says what a name refers to.
 */
import { data, isMissing, lookUp, requireTool } from "./compat-data.mjs";

const ts = requireTool("typescript");

const OPTIONS = {
  allowJs: true,
  noEmit: true,
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.ESNext,
  types: [],
};
/** What the engine refuses while it parses, so that the whole module is lost. */
const PATTERNS = {
  "javascript.regular_expressions.lookbehind_assertion": /\(\?<[=!]/,
  "javascript.regular_expressions.modifier": /(?<!\\)\(\?[ims-]+:/,
  "javascript.builtins.RegExp.unicodeSets": /\/[a-z]*v[a-z]*$/,
};

/** Every member of every interface and built-in, by the name that a script writes. */
const MEMBERS = new Map();
for (const group of ["api", "javascript.builtins"]) {
  for (const [owner, members] of Object.entries(lookUp(group))) {
    for (const member of Object.keys(members)) {
      const name = member.replace(/_static$/, "");
      MEMBERS.set(name, [...(MEMBERS.get(name) ?? []), `${group}.${owner}.${member}`]);
    }
  }
}

/** Without a known owner, a name counts only if Safari has it nowhere. */
function findByName(name) {
  const features = MEMBERS.get(name) ?? [];
  return features.every(isMissing) ? features.filter(isStandard).slice(0, 1) : [];
}

function isStandard(feature) {
  const { status } = lookUp(feature).__compat;
  const hasOwner = !isMissing(feature.replace(/\.[^.]+$/, "")); // a missing interface is found by its own name
  return hasOwner && status.standard_track && !status.experimental && !status.deprecated;
}

/** @returns {string[]} the names of a type and of all that it extends */
function listOwners(type, checker) {
  if (type.isUnionOrIntersection()) return type.types.flatMap((part) => listOwners(part, checker));
  const apparent = checker.getApparentType(type);
  const declared = apparent.target ?? apparent;
  const bases = declared.isClassOrInterface() ? checker.getBaseTypes(declared) : [];
  const name = declared.symbol?.name.replace(/^Readonly|Constructor$|(?<=Iterator)Object$/g, "");
  return [name, ...bases.flatMap((base) => listOwners(base, checker))];
}

const isBuiltIn = (symbol) => symbol.declarations?.some((node) => node.getSourceFile().fileName.includes("/lib/lib."));

const findGlobal = (name) =>
  [`api.${name}`, `api.Window.${name}`, `javascript.builtins.${name}`].filter(lookUp).slice(0, 1);

/** Whether a file has a method or field of its own by that name. */
const definesMember = (source, name) =>
  new RegExp(`[{},]\\s*(?:get )?${name}(?::|\\([^()]*\\)\\s*\\{)`).test(source.text);

/** @param owner the expression or pattern that `name` is taken from */
function findMember(owner, name, checker) {
  const written = ts.isIdentifier(owner) ? owner.text : "";
  if (["window", "self", "globalThis"].includes(written)) return findGlobal(name);
  if (!MEMBERS.get(name)?.some(isMissing)) return []; // spares asking for the type, which is slow
  const type = checker.getNonNullableType(checker.getTypeAtLocation(owner));
  const symbol = checker.getApparentType(type).getProperty(name);
  if (symbol && !isBuiltIn(symbol)) return [];
  const features = [
    `api.${written}.${name}_static`,
    ...[written, ...listOwners(type, checker)].flatMap((each) => [
      `api.${each}.${name}`,
      `javascript.builtins.${each}.${name}`,
    ]),
  ].filter(lookUp);
  if (features.length) return features.slice(0, 1);
  // What has no type is judged only where it is called: a field of one's own may have any name.
  const isCalled = ts.isCallExpression(owner.parent.parent) && owner.parent.parent.expression === owner.parent;
  return symbol || (isCalled && !definesMember(owner.getSourceFile(), name)) ? findByName(name) : [];
}

/** Events, selectors and patterns. "beforeunload" counts anywhere, since it may reach a listener through a list. */
function findInString(node) {
  const call = node.parent;
  const callee = ts.isCallExpression(call) ? (call.expression.name ?? call.expression).getText() : "";
  const isEvent = callee === "addEventListener" || node.text === "beforeunload";
  const selectors = /^(?:matches|closest|closestTo|query\w*)$/.test(callee) || ts.isConditionalExpression(call);
  const pseudoClasses = selectors ? [...node.text.matchAll(/:([a-z-]+)/g)] : [];
  return [
    ...(isEvent ? findEvent(node.text) : []),
    ...pseudoClasses.map(([, name]) => `css.selectors.${name}`),
    ...(callee === "RegExp" ? findInPattern(node.text) : []),
  ];
}

const findEvent = (name) =>
  data.api.Window[`${name}_event`] ? [`api.Window.${name}_event`] : findByName(`${name}_event`);

const findInPattern = (text) => Object.keys(PATTERNS).filter((feature) => PATTERNS[feature].test(text));

function findInNode(node, checker) {
  if (ts.isPropertyAccessExpression(node)) {
    const { text } = node.name;
    return /^on[a-z]+$/.test(text) ? findEvent(text.slice(2)) : findMember(node.expression, text, checker);
  }
  if (ts.isBindingElement(node) && ts.isObjectBindingPattern(node.parent))
    return findMember(node.parent, (node.propertyName ?? node.name).getText(), checker);
  if (ts.isIdentifier(node) && node.parent.name !== node && node.parent.propertyName !== node) {
    const features = node.text === "onbeforeunload" ? findEvent("beforeunload") : findGlobal(node.text);
    const symbol = features.some(isMissing) && checker.getSymbolAtLocation(node);
    return symbol?.declarations?.length && !isBuiltIn(symbol) ? [] : features;
  }
  if (ts.isStringLiteralLike(node)) return findInString(node);
  if (ts.isRegularExpressionLiteral(node)) return findInPattern(node.text);
  if (ts.isImportAttributes(node)) return ["javascript.statements.import.import_attributes"];
  if (ts.isVariableDeclarationList(node) && node.flags & ts.NodeFlags.Using) return ["javascript.statements.using"];
  return [];
}

/** @param {string[]} files @returns {{file: string, line: number, feature: string}[]} */
export function findScriptFeatures(files) {
  const program = ts.createProgram(files, OPTIONS);
  const checker = program.getTypeChecker();
  const uses = [];
  for (const file of files) {
    const source = program.getSourceFile(file);
    const visit = (node) => {
      for (const feature of findInNode(node, checker))
        uses.push({ file, line: source.getLineAndCharacterOfPosition(node.getStart()).line + 1, feature });
      ts.forEachChild(node, visit);
    };
    visit(source);
  }
  return uses;
}

// Which features of browsers the scripts of a project use. The type checker says whose member a name is, so `element.showPopover()` is
// found as well as `URL.canParse()`. Members of what has the type `any` are not found. Syntax is ESLint's matter (`ecmaVersion`).
import { relative } from "node:path";
import { SyntaxKind } from "typescript/ast";
import { API } from "typescript/sync";
import { selectorFeatures } from "./style_uses.mjs";
import { isKnown } from "./support.mjs";

const LIBRARY = /\/lib\.[\w.]+\.d\.ts$/u;
const TEXTS = ["StringLiteral", "NoSubstitutionTemplateLiteral", "TemplateHead", "TemplateMiddle", "TemplateTail"].map((kind) => SyntaxKind[kind]);

/** Each use as {feature, place}; `config` is the path of a tsconfig.json. */
export function scriptUses(config) {
  const api = new API();
  try {
    const [{ program, checker, parsedCommandLine }] = api.createSnapshot({ openProjects: [config] }).getProjects();
    return parsedCommandLine.fileNames.flatMap((name) => usesIn(program.getSourceFile(name), checker));
  } finally {
    api.close();
  }
}

function usesIn(file, checker) {
  const [names, found] = [[], []];
  const visit = (node) => {
    if (node.kind === SyntaxKind.Identifier) names.push(node);
    if (TEXTS.includes(node.kind)) found.push(...selectorFeatures(node.text).map((feature) => [node, feature]));
    node.forEachChild(visit);
  };
  visit(file);
  for (const [at, symbol] of checker.getSymbolAtLocation(names).entries()) {
    const feature = symbol?.declarations.some(({ path }) => LIBRARY.test(path)) && namesOf(names[at], checker).find(isKnown);
    if (feature) found.push([names[at], feature]);
  }
  const placeOf = ({ end }) => `${relative(".", file.fileName)}:${file.text.slice(0, end).split("\n").length}`;
  return found.map(([node, feature]) => ({ feature, place: placeOf(node) }));
}

/** The names that MDN may have for a global or a member. */
function namesOf(node, checker) {
  const { text: name, parent } = node;
  const asGlobal = [`api.${name}`, `api.Window.${name}`, `javascript.builtins.${name}`];
  if (parent.kind !== SyntaxKind.PropertyAccessExpression || parent.name !== node) return asGlobal;
  const written = parent.expression.text;
  if (["globalThis", "window", "self"].includes(written)) return asGlobal;
  const owners = [written, ...lineOf(checker.getTypeAtLocation(parent.expression), checker)];
  return [`api.${written}.${name}_static`, ...owners.flatMap((owner) => [`api.${owner}.${name}`, `javascript.builtins.${owner}.${name}`])];
}

/** The names of a type and of all that it extends. */
function lineOf(type, checker) {
  if (type.isUnionType() || type.isIntersectionType()) return type.getTypes().flatMap((each) => lineOf(each, checker));
  const symbol = checker.getApparentType(type)?.getSymbol();
  if (!symbol) return [];
  const declared = checker.getDeclaredTypeOfSymbol(symbol);
  const bases = declared.isClassOrInterface() ? checker.getBaseTypes(declared) : [];
  return [symbol.name, ...bases.flatMap((base) => lineOf(base, checker))];
}

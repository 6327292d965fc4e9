// Which features of browsers a style uses: properties, their keywords, functions, units, selectors, at-rules and nesting.
import { parse, walk } from "css-tree";
import { DATA, isKnown } from "./support.mjs";

/** MDN names some units in groups. */
const UNITS = [
  [/^dv/u, "viewport_percentage_units_dynamic"], [/^sv/u, "viewport_percentage_units_small"], [/^lv/u, "viewport_percentage_units_large"],
  [/^cq/u, "container_query_length_units"],
];
const GROUPS = ["color", "gradient", "image", "basic-shape", "easing-function", "filter-function", "transform-function"];

/** For each type of node, the names that MDN may have for it. */
const NAMES = {
  Declaration: ({ property }) => [`properties.${property}`],
  Identifier: ({ name }, { declaration }) => [`properties.${declaration?.property}.${name}`],
  Function: ({ name }) => [`types.${name}`, ...GROUPS.map((group) => `types.${group}.${name}`)],
  Dimension: ({ unit }) => [`types.length.${UNITS.find(([pattern]) => pattern.test(unit))?.[1] ?? unit}`],
  PseudoClassSelector: ({ name }) => [`selectors.${name}`],
  PseudoElementSelector: ({ name }) => [`selectors.${name}`],
  Nth: ({ selector }) => (selector ? ["selectors.nth-child.of_syntax"] : []),
  Atrule: ({ name }, { rule }) => [rule ? "selectors.nesting" : `at-rules.${name}`],
  Rule: (_, { rule }) => (rule ? ["selectors.nesting"] : []),
  // What the parser makes of a nested rule without "&".
  Raw: ({ value }) => (value.includes("{") ? ["selectors.nesting"] : []),
  Feature: ({ name }) => [`at-rules.media.${name}`],
  FeatureRange: () => ["at-rules.media.range_syntax"],
};

/** Each use as {feature, place}. What stands in `@supports` is left out. */
export function styleUses(text, file) {
  const uses = [];
  walk(parse(text, { positions: true, parseCustomProperty: true }), function (node) {
    if (node.type === "Atrule" && node.name === "supports") return walk.skip;
    const feature = NAMES[node.type]?.(node, this).map((name) => `css.${name}`).find(isKnown);
    if (feature) uses.push({ feature, place: `${file}:${node.loc.start.line}` });
    return undefined;
  });
  return uses;
}

/** The features of a text in a script that may be a selector. */
export const selectorFeatures = (text) =>
  [...text.matchAll(/:([a-z-]+)/gu)].filter(([, name]) => name in DATA.css.selectors).map(([, name]) => `css.selectors.${name}`);

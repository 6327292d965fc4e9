// Without a font for mathematics, Chromium leaves the root sign out, and √x looks like x. Then kinds.css draws it.

export const MATHML = "http://www.w3.org/1998/Math/MathML";

/** Measures an empty root, once the style has named its fonts. */
export function ensureRootSigns() {
  const [math, root, nothing] = ["math", "msqrt", "mspace"].map((tag) => document.createElementNS(MATHML, tag));
  document.body.appendChild(math).appendChild(root).append(nothing);
  if (root.getBoundingClientRect().width === 0) document.documentElement.classList.add("drawn-roots");
  math.remove();
}

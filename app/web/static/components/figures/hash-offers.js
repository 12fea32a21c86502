// Branches of headers that compete for a node. A header's width can stand for its work.
import { h } from "../dom.js";
import { Mark, Part, vars } from "./parts.js";
import { Ruler } from "./ruler.js";

/** A narrower header has no room for its label. */
const LABELLED_SIZE = 0.04;

/**
 * @param {import("./model.js").Hands} hands
 * @param {import("./hash.d.ts").Offers} offers
 */
export function Offers(hands, { label, branches, ruler }) {
  const drawBranch = (/** @type {import("./hash.d.ts").Branch} */ branch) =>
    Part(
      hands,
      branch,
      { class: "hash-branch" },
      h(
        "span",
        { class: "hash-heading" },
        h("b", null, Mark(branch.state), branch.label),
        h("small", null, branch.note),
      ),
      h("span", { class: "hash-links" }, branch.links.map(drawLink)),
    );
  return h(
    "div",
    { key: "offers", class: "hash-afar" },
    h("span", { class: "hash-label" }, label),
    branches.map(drawBranch),
    ruler && Ruler(hands, ruler),
  );
}

/** @param {import("./hash.d.ts").Link} link */
function drawLink({ id, label, state, size }) {
  const words = size >= LABELLED_SIZE && [Mark(state), label];
  return h("span", { key: id, class: `hash-link state-${state}`, style: vars({ size }) }, words);
}

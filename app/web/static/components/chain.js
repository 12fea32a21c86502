// The recent blocks: a column for each height, a row for each branch.
import { classes, h, plural } from "./dom.js";

/** @import {Block} from "./models.js" */

const MAX_ROWS = 4;
const MIN_COLUMNS = 3;
const MAX_COLUMNS = 8;
const COLUMN_PX = 60;
const SMALL_COLUMN_PX = 40;
const STATES = {
  final: "final",
  chain: "on this branch",
  rival: "on a branch that may still win",
  lost: "on a stale branch",
  unheard: "not yet received by your node",
  secret: "secret: only your node has it",
};

/**
 * Give each block the row of its parent, or the first free one below.
 * @param {Block[]} blocks
 */
function assignRows(blocks) {
  const rows = new Map();
  const ends = [];
  for (const block of blocks) {
    let row = rows.get(block.parent) ?? 0;
    if ((ends[row] ?? -1) >= block.height) {
      while (ends[row] !== undefined && ends[row] >= block.height - 1) row += 1;
    }
    rows.set(block.id, row);
    ends[row] = block.height;
  }
  return { rows, rowCount: ends.length };
}

/**
 * Without `widthPx`, the blocks are small, so that a phone has room for all columns unless its text is enlarged.
 * @param {{id: string, blocks: Block[], widthPx?: number, starred?: string[], hasNames?: boolean}} props
 */
export function Chain({ id, blocks, widthPx, starred = [], hasNames = true }) {
  const fitting = Math.floor(widthPx ? widthPx / COLUMN_PX : innerWidth / SMALL_COLUMN_PX);
  const columns = Math.min(MAX_COLUMNS, Math.max(MIN_COLUMNS, fitting));
  const lowest = Math.max(0, Math.max(...blocks.map((block) => block.height)) - columns + 1);
  const recent = blocks.filter((block) => block.height >= lowest);
  const { rows, rowCount } = assignRows(recent);
  const shown = recent.filter((block) => rows.get(block.id) < MAX_ROWS);
  const more = recent.length - shown.length;

  const drawBlock = (/** @type {Block} */ block) => {
    const row = rows.get(block.id);
    const rise = Math.max(0, row - (rows.get(block.parent) ?? row));
    const isStarred = starred.includes(block.id);
    const maker = block.name && ` by ${block.name}`;
    const content = isStarred ? "with the payment" : plural(block.payments, "payment");
    const title = `Block ${block.height}${maker}, ${content}, ${STATES[block.state]}`;
    return h(
      "li",
      {
        key: block.id,
        class: classes(`is-${block.state}`, block.leads && "leads", block.is_own && "own", rise > 0 && "forked"),
        style: `--x: ${block.height - lowest}; --y: ${row}; --up: ${rise}`,
        title,
        "aria-label": title,
      },
      h("b", null, block.height, isStarred && h("i", null, "★")),
      hasNames && h("span", null, block.name || "start"),
    );
  };
  return h(
    "ol",
    {
      id,
      class: classes("chain", rowCount > 2 && "dense", !widthPx && "small", hasNames && "named"),
      style: `--wide: ${100 / columns}%; --rows: ${Math.min(rowCount, MAX_ROWS) + (more ? 0.3 : 0)}`,
      "aria-label": "The newest blocks",
      "data-more": more > 0 && `and ${plural(more, "more block")}`,
    },
    shown.map(drawBlock),
  );
}

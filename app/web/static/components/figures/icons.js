// Little pictures of people and things, in the colour of their text. They are one em wide, unless a class says more.
import { classes, h } from "../dom.js";

const disc = (x, y, radius) =>
  `M${x - radius} ${y}a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0z`;
const box = (x, y, width, height, radius = 1) =>
  `M${x + radius} ${y}h${width - 2 * radius}q${radius} 0 ${radius} ${radius}v${height - 2 * radius}` +
  `q0 ${radius} ${-radius} ${radius}h${2 * radius - width}q${-radius} 0 ${-radius} ${-radius}` +
  `v${2 * radius - height}q0 ${-radius} ${radius} ${-radius}z`;

/**
 * On a square of 24. Where two solid shapes overlap, there is a hole.
 * @type {Record<string, {solid?: string[], lines?: string[]}>}
 */
const ICONS = {
  person: { solid: [disc(12, 6.5, 5), box(3.5, 13, 17, 9.5, 4.5)] },
  people: {
    solid: [
      disc(12, 8, 3.6),
      box(6.5, 13, 11, 8, 3.5),
      disc(4, 9.5, 2.6),
      disc(20, 9.5, 2.6),
      "M5.3 13.5v6H2q-2 0-2-2v-1q0-3 3-3zM18.7 13.5v6H22q2 0 2-2v-1q0-3-3-3z",
    ],
  },
  thief: {
    solid: [
      "M3.5 6.5V5h3.3l1-4h8.4l1 4h3.3v1.5z",
      "M6.5 7.5h11v2a5.5 5.5 0 0 1-11 0z",
      "M8.2 9l3 .8-.6 1.3-2.2-.5zM15.8 9l-3 .8.6 1.3 2.2-.5z",
      "M3 23q0-6 4.5-7.5L12 19l4.5-3.5Q21 17 21 23z",
    ],
  },
  shop: {
    solid: [
      "M3.5 2h17L23 8a2.75 2.75 0 0 1-5.5 0 2.75 2.75 0 0 1-5.5 0 2.75 2.75 0 0 1-5.5 0A2.75 2.75 0 0 1 1 8z",
      "M3 12h18v10h-2.5v-8h-4.5v8H3z",
      box(5.5, 14, 6, 4.5, 0.5),
    ],
  },
  bank: {
    solid: ["M12 1l11 6v2H1V7z", box(1, 20, 22, 2.5, 0.6), ...[3, 8, 13, 18].map((x) => box(x, 10.5, 3, 8, 0.4))],
  },
  contract: { lines: [box(3, 1.8, 18, 20.4, 3), "M7.5 6.5h9M10 11.5l-3 3 3 3M14 11.5l3 3-3 3"] },
  wallet: {
    solid: [box(1.5, 6.5, 21, 15, 3), "M22.5 11H17a3 3 0 0 0 0 6h5.5z", disc(17.3, 14, 1.3), "M4 5.3l13-3.5 1 3.5z"],
  },
  key: { solid: [disc(6, 12, 5.5), disc(5.5, 12, 2.2), "M11.3 10.6H23.5v6h-2.5v-3.2h-1.5v2.4H17v-2.4h-5.7z"] },
  lock: {
    solid: [box(3.5, 10, 17, 12.5, 2.5), "M11 16.3a2 2 0 1 1 2 0V19.5h-2z"],
    lines: ["M7.5 10V6.5a4.5 4.5 0 0 1 9 0V10"],
  },
  coins: {
    solid: [disc(12, 5, 3.6), disc(8, 12, 3.6), disc(16, 12, 3.6), ...[4, 12, 20].map((x) => disc(x, 19, 3.6))],
  },
  block: { solid: ["M12 1l9.5 5L12 11 2.5 6zM2 7.3l9.3 5V23L2 18zM22 7.3l-9.3 5V23L22 18z"] },
  chain: { solid: [0, 8.75, 17.5].map((x) => box(x, 8, 6.5, 8, 1.5)), lines: ["M6 12h3M15 12h3"] },
  node: {
    solid: [2, 9, 16].flatMap((y) => [box(2, y, 20, 6, 1.8), disc(6, y + 3, 1.2), box(11, y + 2.3, 8, 1.4, 0.5)]),
  },
  network: {
    solid: [disc(12, 3.5, 3), disc(3.5, 10.5, 3), disc(20.5, 10.5, 3), disc(6.5, 20.5, 3), disc(17.5, 20.5, 3)],
    lines: ["M12 3.5l8.5 7-3 10h-11l-3-10zM3.5 10.5l14 10M12 3.5l5.5 17"],
  },
  miner: {
    solid: ["M5 2.5Q19 0 22 19 16 8 5 2.5z", "M13 22.5l2-5 4 3.5 1 1.5z"],
    lines: ["M18.5 5L3 21"],
  },
  document: {
    solid: ["M6 1.5h8L20 7.5v13q0 2-2 2H6q-2 0-2-2v-17q0-2 2-2z", ...[9, 13, 17].map((y) => box(7, y, 10, 1.6, 0.6))],
  },
  phone: { solid: [box(5.5, 0.5, 13, 23, 3), box(7.2, 3, 9.6, 15.5, 0.6), disc(12, 21, 1.1)] },
  house: { solid: ["M12 1.5L23.5 12h-3v10h-6v-7h-5v7h-6V12h-3z"] },
  judge: {
    solid: ["M0 14h9a4.5 3.5 0 0 1-9 0zM15 14h9a4.5 3.5 0 0 1-9 0z"],
    lines: ["M12 2v19.5M7 21.5h10M4.5 5.5h15M1.5 14l3-8.5 3 8.5M16.5 14l3-8.5 3 8.5"],
  },
  factory: {
    solid: ["M1.5 22V9l5.5 4V9l5.5 4V9l5 3.6V2h4l1 20z", ...[4, 10, 16].map((x) => box(x, 16, 3.5, 3, 0.4))],
  },
  hash: { lines: [box(1.8, 1.8, 20.4, 20.4, 5), "M10.5 6l-2 12M15.5 6l-2 12M6.5 9.5H18M6 14.5h11.5"] },
  clock: { lines: [disc(12, 12, 10), "M12 6v6l4 3"] },
  vote: { solid: [box(2, 14, 20, 8.5, 1.5)], lines: ["M6.5 14V2.5h11V14M9.5 8l2 2 3-4"] },
};

/**
 * @param {string} name one of `Icon` in app/figures/cast.py
 * @param {Record<string, any> | null} [props]
 */
export function Icon(name, props) {
  const { solid = [], lines = [] } = ICONS[name];
  return h(
    "svg",
    { viewBox: "0 0 24 24", "aria-hidden": true, ...props, class: classes("pictogram", props?.class) },
    h("path", { class: "pictogram-solid", d: solid.join("") }),
    h("path", { class: "pictogram-lines", d: lines.join("") }),
  );
}

// app/figures/futures.py
import type { Part, State } from "./model.js";

export interface FuturesModel {
  rows: (Part & { blocks: State[] })[];
  key: Part[];
  deadline: number | null;
  deadline_label: string;
}

export function Futures(
  futures: FuturesModel,
  figure: import("./queue.js").QueueFigure,
  hands: import("./model.js").Hands,
): import("../dom.js").Child;

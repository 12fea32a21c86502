// app/figures/limit.py
import type { ChartFigure } from "./chart.js";
import type { Hands, Part, State } from "./model.js";

export interface Snapshot extends Part {
  share: string;
  worth: string;
  debt: string;
  worth_size: number;
  debt_size: number;
  limit_size: number;
}

export interface Stock {
  total: number;
  kept: number;
  kept_label: string;
  lost_label: string;
}

export interface LimitModel {
  zone: string;
  reach: [number, number];
  moves: [number, number][];
  strokes: { x: number; start: number; end: number; state: State; is_pushed: boolean }[];
  unknown_from: number;
  snapshots: Snapshot[];
  stock: Stock | null;
}

export function Limit(figure: ChartFigure, limit: LimitModel, hands: Hands): import("../dom.js").Child;

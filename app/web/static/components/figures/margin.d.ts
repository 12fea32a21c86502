// app/figures/margin.py
import type { Hands, Part } from "./model.js";
import type { RulerModel } from "./ruler.js";

export interface Crowd extends Part {
  note: string;
  sizes: number[];
  hits: number[];
  outcome: string;
  loss: string;
  working: string;
}

export interface MarginModel {
  crowds: Crowd[];
  title: string;
  causes: string[];
  bars: number[][];
  cut: number[];
  scale: string;
  band: { label: string; first: number; last: number } | null;
  ruler: RulerModel;
}

export function Margin(margin: MarginModel, hands: Hands): import("../dom.js").Child;

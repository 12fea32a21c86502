// app/figures/layers.py
import type { Child } from "../dom.js";
import type { Hands, Part, State } from "./model.js";

export interface Stretch extends Part {
  share: number;
}

export interface Card extends Part {
  shape: "box" | "pill" | "sack" | "hall" | "bar";
  icon: string | null;
  value: string;
  note: string;
  badge: string;
  dots: State[];
  stretches: Stretch[];
  start: number;
  end: number;
}

export interface Link {
  source: string;
  target: string;
  state: State;
  label: string;
  ending: "line" | "arrow" | "blocked" | "none";
  top: number;
  bottom: number;
}

export interface Layer {
  cards: Card[];
  links: Link[];
}

export interface LayersModel {
  rows: Layer[];
  frame: { label: string; first: number; last: number; state: State } | null;
  heading: string;
  footing: string;
}

export function Layers(layers: LayersModel, hands: Hands): Child;

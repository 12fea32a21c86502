// app/figures/hash.py
import type { Child } from "../dom.js";
import type { Figure, Hands, Part, State } from "./model.js";

export interface Digest extends Part {
  digits: string;
  bits: string;
  text: string;
  marked: number;
}

export interface Input extends Part {
  text: string;
  ending: string;
  neighbours: string[];
}

export interface Target extends Part {
  start: number;
  end: number;
}

export interface Scale {
  size: number;
  has_zones: boolean;
  ticks: { position: number; label: string }[];
  label: string;
  dots: number[];
  latest: number | null;
  reading: string;
  state: State;
  target: Target | null;
}

export interface HashFigure extends Figure {
  digests: Digest[];
  input: Input | null;
  scale: Scale | null;
}

export function Hash(figure: HashFigure, hands: Hands): Child;

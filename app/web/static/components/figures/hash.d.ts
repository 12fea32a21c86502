// app/figures/hash.py
import type { Child } from "../dom.js";
import type { Figure, Hands, Part, State } from "./model.js";
import type { RulerModel } from "./ruler.js";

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

export interface Hashed extends Part {
  text: string;
  digits: string;
}

export interface Boxes {
  texts: Hashed[];
  filled: number[];
  latest: number;
  wanted: number | null;
  is_match: boolean;
  label: string;
  reading: string;
}

export interface Miner extends Part {
  machines: number;
  note: string;
}

export interface Lottery {
  miners: Miner[];
  blocks: State[];
  label: string;
  reading: string;
  rulers: RulerModel[];
}

export interface Link extends Part {
  size: number;
}

export interface Branch extends Part {
  links: Link[];
  note: string;
}

export interface Offers {
  label: string;
  branches: Branch[];
  ruler: RulerModel | null;
}

export interface HashFigure extends Figure {
  digests: Digest[];
  input: Input | null;
  scale: Scale | null;
  boxes: Boxes | null;
  lottery: Lottery | null;
  offers: Offers | null;
}

export function Hash(figure: HashFigure, hands: Hands): Child;

// app/figures/flows.py
import type { Child } from "../dom.js";
import type { CastModel } from "./cast.js";
import type { Figure, Hands, Part, State } from "./model.js";

export type Slot = [rank: number, lane: number];

export interface Holder extends Part {
  slot: Slot;
  balance: string;
  unit: string;
  change: string;
  history: string;
  address: string;
  note: string;
  piles: [label: string, state: State][];
  is_chosen: boolean;
}

export interface Flow extends Part {
  source: string;
  target: string;
  shape: "paid" | "unpaid" | "allowance";
  note: string;
  payments: number;
  bends: Slot[];
  shift: number;
}

export interface Piece extends Part {
  size: number;
  note: string;
}

export interface Spending {
  heading: string;
  unspent: Piece[];
  inputs: Piece[];
  outputs: Piece[];
  space: Piece[];
  cost: string;
}

export interface FlowsFigure extends Figure {
  holders: Holder[];
  flows: Flow[];
  spending: Spending | null;
  cast: CastModel | null;
}

export function Flows(figure: FlowsFigure, hands: Hands): Child;

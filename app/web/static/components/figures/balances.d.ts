// app/figures/balances.py
import type { Hands, Part } from "./model.js";
import type { TallyFigure } from "./tally.js";

export interface Balance extends Part {
  amount: string;
  share: string;
  size: number;
  change: number;
}

export interface Table {
  title: string;
  power: string;
  minter: Part;
  rows: Balance[];
  total: Balance;
  is_planned: boolean;
  handle: { row: string; control: string; least: number; most: number } | null;
  tabs: Part[];
}

export function Balances(
  table: Table,
  figure: Pick<TallyFigure, "columns" | "line">,
  hands: Hands,
): import("../dom.js").Child;

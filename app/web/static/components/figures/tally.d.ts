// app/figures/tally.py
import type { Figure, Part } from "./model.js";

export interface Segment extends Part {
  size: number;
  amount: string;
}

export interface Column extends Part {
  note: string;
  segments: Segment[];
  side: "" | "first" | "second";
}

export interface Member extends Part {
  amount: number;
  unit: string;
  note: string;
}

export interface Gauge extends Part {
  share: number;
  text: string;
  needed: number | null;
}

export interface Piles {
  title: string;
  members: (Part & { segments: Segment[]; note: string })[];
  are_racks: boolean;
}

export interface TallyFigure extends Figure {
  columns: Column[];
  line: { position: number; label: string; note: string };
  piles: Piles | null;
  members: Member[];
  gauges: Gauge[];
  table: import("./balances.js").Table | null;
  house: import("./house.js").HouseModel | null;
  margin: import("./margin.js").MarginModel | null;
}

export function Tally(figure: TallyFigure, hands: import("./model.js").Hands): import("../dom.js").Child;

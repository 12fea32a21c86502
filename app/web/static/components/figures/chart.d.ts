// app/figures/chart.py
import type { AreaModel } from "./area.js";
import type { LimitModel } from "./limit.js";
import type { Figure, Part } from "./model.js";
import type { RulerModel } from "./ruler.js";

export interface Tick {
  position: number;
  label: string;
}

export interface Axis {
  label: string;
  ticks: Tick[];
}

export interface Count {
  marked: number[];
  total: number;
  number: string;
  label: string;
}

export interface ChartFigure extends Figure {
  x_axis: Axis;
  y_axis: Axis;
  curve: { x: number; y: number; is_in_zone: boolean }[];
  point: Part & { x: number; y: number | null; reading: string };
  zone: { label: string; edge: Tick; is_below: boolean } | null;
  count: Count | null;
  guides: (Part & { position: number; is_vertical: boolean; is_labelled_left: boolean })[];
  ruler: RulerModel | null;
  has_stops: boolean;
  area: AreaModel | null;
  limit: LimitModel | null;
}

export function Chart(figure: ChartFigure, hands: import("./model.js").Hands): import("../dom.js").Child;

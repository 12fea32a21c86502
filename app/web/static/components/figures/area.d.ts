// app/figures/area.py
import type { ChartFigure } from "./chart.js";
import type { Hands, Part } from "./model.js";

export interface Patch extends Part {
  note: string;
  left: number;
  right: number;
  bottom: number;
  top: number;
}

export interface AreaModel {
  patches: Patch[];
  first_corner: [number, number];
  notes: Part[];
  reach: [number, number];
  is_planned: boolean;
  portions_label: string;
  portions: (Part & { size: number; note: string })[];
}

export function Area(figure: ChartFigure, area: AreaModel, hands: Hands): import("../dom.js").Child;

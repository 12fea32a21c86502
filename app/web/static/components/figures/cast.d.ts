// app/figures/cast.py
import type { Child } from "../dom.js";
import type { Hands, Part } from "./model.js";
import type { RulerModel } from "./ruler.js";

export interface Member extends Part {
  icon: string;
  note: string;
  is_chosen: boolean;
}

export interface Link extends Part {
  source: string;
  target: string;
  note: string;
}

export interface CastModel {
  members: Member[];
  links: Link[];
  seats: string[][];
  ruler: RulerModel | null;
}

export function Cast(cast: CastModel, hands: Hands): Child;

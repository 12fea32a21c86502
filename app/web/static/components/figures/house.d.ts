// app/figures/house.py
import type { Hands, Part } from "./model.js";

export interface Party extends Part {
  note: string;
  shares: number;
  is_paid: boolean;
}

export interface HouseModel {
  roof: string;
  roof_note: string;
  holders: Party[];
  outsiders: Party[];
  register: Part;
  entries: string[];
  is_rented: boolean;
  is_planned: boolean;
  drag: string;
}

export function House(house: HouseModel, hands: Hands): import("../dom.js").Child;

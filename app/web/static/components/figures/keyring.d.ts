// app/figures/keyring.py
import type { Child } from "../dom.js";
import type { Hands, Part } from "./model.js";

export interface Purse extends Part {
  coins: string;
}

export interface Phrase extends Part {
  marks: string[];
  accounts: Purse[];
}

export interface Ring {
  thief: Purse;
  phrases: Phrase[];
}

export function Keyring(keyring: Ring, hands: Hands): Child;

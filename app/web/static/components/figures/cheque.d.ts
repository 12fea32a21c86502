// app/figures/cheque.py
import type { Child } from "../dom.js";
import type { Hands, Part } from "./model.js";

export interface Line extends Part {
  value: string;
}

export interface Signer extends Part {
  shape: "private" | "public" | "copy";
  note: string;
}

export interface Paper {
  lines: Line[];
  bits: string;
  signers: Signer[];
  verdict: Line;
}

export function Cheque(cheque: Paper, hands: Hands): Child;

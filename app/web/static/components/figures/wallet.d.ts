// app/figures/wallet.py
import type { Child } from "../dom.js";
import type { Figure, Hands, Part } from "./model.js";

export interface Asset extends Part {
  whole: string;
  fraction: string;
  change: string;
}

export interface Message extends Part {
  text: string;
  address: string;
}

export interface Row extends Part {
  party: string;
  is_named: boolean;
  what: string;
  note: string;
  verb: string;
}

export interface AddressLine {
  label: string;
  start: string;
  difference: string;
  end: string;
}

export interface Review {
  title: string;
  effects: string[];
  balance: string;
  warnings: { text: string; is_serious: boolean }[];
  addresses: AddressLine[];
}

export interface WalletFigure extends Figure {
  title: string;
  assets: Asset[];
  message: Message | null;
  replies: Part[];
  heading: string;
  rows: Row[];
  review: Review | null;
}

export function Wallet(figure: WalletFigure, hands: Hands): Child;

// app/figures/wallet.py
import type { Child } from "../dom.js";
import type { Paper } from "./cheque.js";
import type { Ring } from "./keyring.js";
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

export interface Bar extends Part {
  share: number;
  amount: string;
}

export interface Row extends Part {
  party: string;
  is_named: boolean;
  what: string;
  note: string;
  verb: string;
  bars: Bar[];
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
  bars: Bar[];
}

export interface WalletFigure extends Figure {
  title: string;
  assets: Asset[];
  message: Message | null;
  replies: Part[];
  heading: string;
  rows: Row[];
  review: Review | null;
  cheque: Paper | null;
  keyring: Ring | null;
}

export function Wallet(figure: WalletFigure, hands: Hands): Child;

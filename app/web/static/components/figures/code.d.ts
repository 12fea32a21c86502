// app/figures/code.py
import type { Child } from "../dom.js";
import type { Figure, Hands, Part } from "./model.js";

export type Token = [pen: string, text: string];

export interface CodeLine extends Part {
  tokens: Token[];
  note: string;
  is_movable: boolean;
}

export interface CodeFigure extends Figure {
  heading: Token[];
  lines: CodeLine[];
  call: string;
  waiting: string[];
  stops: Part[];
}

export function Code(figure: CodeFigure, hands: Hands): Child;

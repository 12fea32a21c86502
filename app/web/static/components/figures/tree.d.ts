// app/figures/tree.py
import type { Child } from "../dom.js";
import type { LayersModel } from "./layers.js";
import type { Figure, Hands, Part, State } from "./model.js";
import type { RulerModel } from "./ruler.js";

export interface TreeNode extends Part {
  value: string;
  words: Part[];
  note: string;
  is_sibling: boolean;
  start: number;
  end: number;
  parent: string;
  link: State;
  via: string;
  is_verbatim: boolean;
}

export interface Tray {
  label: string;
  nodes: TreeNode[];
  is_verbatim: boolean;
}

export interface TreeFigure extends Figure {
  levels: TreeNode[][];
  climbs: boolean;
  header: TreeNode | null;
  tray: Tray | null;
  ruler: RulerModel | null;
  layers: LayersModel | null;
}

export function Tree(figure: TreeFigure, hands: Hands): Child;

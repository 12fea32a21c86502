// What all figures share; app/figures/model.py. Each kind's own types are in KIND.d.ts.
import type { Child } from "../dom.js";

export type State = "plain" | "yours" | "holds" | "broken" | "pending" | "faded";

export interface Pick {
  gesture: "pick";
  id: string;
  label: string;
  is_on: boolean | null;
  is_in_bar: boolean;
  commits: boolean;
  repeats: boolean;
}

export interface Drag {
  gesture: "drag";
  id: string;
  label: string;
  value: number;
  least: number;
  most: number;
  text: string;
  is_vertical: boolean;
}

export interface Type {
  gesture: "type";
  id: string;
  label: string;
  value: string;
  letters: number;
}

export type Control = Pick | Drag | Type;

export interface Part {
  id: string;
  label: string;
  state: State;
}

export interface Figure {
  kind: string;
  sentence: string;
  controls: Control[];
  focus: string;
  has_button: boolean;
}

/** How a painter reaches the controls of its figure. A figure that can only be read has none. */
export interface Hands {
  /** A Drag or a Type has the value that it was last given, even if the figure hasn't caught up yet. */
  // biome-ignore lint/suspicious/noExplicitAny: a painter knows which gesture each of its ids has
  find(id: string): any;
  touch(id: string, value?: string): void;
}

export type Painter<Kind extends Figure> = (figure: Kind, hands: Hands) => Child;

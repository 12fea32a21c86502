// app/figures/queue.py
import type { ChannelModel } from "./channel.js";
import type { FuturesModel } from "./futures.js";
import type { Figure, Part, State } from "./model.js";
import type { RulerModel } from "./ruler.js";

export interface Row extends Part {
  size: number;
  amount: string;
  note: string;
  extra: number;
  seats: State[];
}

export interface QueueFigure extends Figure {
  box: Part;
  room: number;
  inside: Row[];
  outside: Row[];
  outside_label: string;
  legend: string;
  track: { row: string; control: string; least: number; most: number } | null;
  limit: number | null;
  slots: (Part & { note: string })[];
  ruler: RulerModel | null;
  channel: ChannelModel | null;
  futures: FuturesModel | null;
}

export function Queue(figure: QueueFigure, hands: import("./model.js").Hands): import("../dom.js").Child;

// The opening's scenes and the course's lessons, which tools/site/story.py computes for the build.
import type { Figure } from "../components/figures/model.js";
import type { Geography, Scene } from "../components/models.js";

type FirstView = {
  stage: "story" | "guess";
  number: number;
  count: number;
  idea: string;
  rule: string;
  needs_program: boolean;
  story: { paragraphs: [words: string, isTerm: boolean][][]; figures: Figure[] } | null;
  question: { ask: string; answers: string[] };
};
type Listed = {
  name: string;
  title: string;
  idea: string;
  teaser?: string;
  kind: string;
  needsProgram: boolean;
  firstView?: FirstView | null;
};

declare const story: {
  geography: Geography;
  payer: number;
  lead: string;
  before: string;
  answers: string[];
  right: number;
  scenes: { scene: Scene; sentence: string; unmarked: string; line: string }[];
  payment: string;
  shortPath: { title: string; question: string; lessons: string[]; exam: Listed | null };
  units: {
    title: string;
    part: string;
    question: string;
    objectives: string[];
    reading: string[];
    lessons: Listed[];
    exam: Listed | null;
  }[];
  recordings: { name: string; title: string; description: string }[];
  repository: string;
};
export default story;

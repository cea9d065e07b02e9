import { readFileSync } from "node:fs";
import { invariant } from "@bft/core";
import type { Attack, ClassicName, ClassicPromise } from "@bft/core/classics";
import { bundled } from "../base/bundled.ts";

/** A usual mistake in a single-shot protocol: one edit of its template. docs/learn/play.md lists them too. */
export interface UsualMistake {
  readonly name: string;
  readonly protocol: ClassicName;
  readonly title: string;
  readonly breaks: ClassicPromise;
  /** The rule and the mistake, for a reader who has never seen the protocol. */
  readonly about: string;
  readonly repair: string;
  /** A part of one line of the template, and what replaces it. */
  readonly edit: readonly [right: string, wrong: string];
  /** The textbook's attack, which the lesson shows beside its lookalike. Without it, the search finds one. */
  readonly attack?: Attack;
}

export const MISTAKES: readonly UsualMistake[] = [
  {
    name: "three-generals",
    protocol: "oral-messages",
    title: "three generals, one traitor",
    breaks: "validity",
    about:
      "The commander sends an order (round 1), and each general passes on what it has heard (round 2). Loyal generals must agree, and obey a loyal commander.",
    repair: "a fourth general, or signed orders (dolev-strong).",
    edit: ["  messages,", "  messages,\n  replicas: (faults) => 3 * faults,"],
    attack: {
      replicas: 3,
      faults: 1,
      liars: [2],
      inputs: [1, null, null],
      script: [{ round: 2, from: 2, to: 1, message: { kind: "order", value: 0, via: [0] } }],
      missed: [],
      coins: [],
      lastRound: null,
    },
  },
  {
    name: "no-relay",
    protocol: "oral-messages",
    title: "nobody passes the order on",
    breaks: "agreement",
    about:
      "Replica 0, the commander, orders an attack (1) or a retreat (0). Here, each replica obeys at once, and asks nobody else. Without an order, it retreats.",
    repair: "f more rounds, in which the replicas compare their orders.",
    edit: ["=> faults + 1", "=> faults"],
  },
  {
    name: "king-too-few",
    protocol: "phase-king",
    title: "f kings instead of f+1",
    breaks: "agreement",
    about:
      "In a phase, replicas vote, and propose a value that has three votes. A replica with fewer than three proposals takes the value of that phase's king. Here, there is only f = 1 phase, and its king can be the liar.",
    repair: "f+1 phases, so that one king is correct.",
    edit: ["3 * (faults + 1)", "3 * faults"],
  },
  {
    name: "obey-the-king",
    protocol: "phase-king",
    title: "all obey the king",
    breaks: "validity",
    about:
      "In a phase, replicas vote, propose, and hear a king. A replica with three equal proposals is sure of its value. Here, it still takes the value of the king.",
    repair: "a replica that is sure keeps its value.",
    edit: [" && !my.isSure", ""],
  },
  {
    name: "round-too-few",
    protocol: "dolev-strong",
    title: "f rounds instead of f+1",
    breaks: "agreement",
    about:
      "A replica accepts a value with r signatures in round r, and passes it on. The liars have f signatures, so they can convince one replica in round f, when it can't tell the others. Without a value, the output is 0.",
    repair: "f+1 rounds. Of f+1 signers, one is correct, and has told all.",
    edit: ["=> faults + 1", "=> faults"],
  },
  {
    name: "short-chain",
    protocol: "dolev-strong",
    title: "nobody counts the signatures",
    breaks: "agreement",
    about:
      "A replica accepts each value that the sender has signed, even in the last round, when it can't tell the others. Without exactly one value, the output is 0.",
    repair: "in round r, a value needs r signatures.",
    edit: ["signatures.length >= round && ", ""],
  },
  {
    name: "any-signer",
    protocol: "dolev-strong",
    title: "a chain without the sender",
    breaks: "validity",
    about:
      "Here, any r signatures make a value valid in round r, even without that of the sender, replica 0. A replica that gets two valid values outputs 0.",
    repair: "one of the signatures must be the sender's.",
    edit: [" && signatures.some(({ from }) => from === SENDER)", ""],
  },
  {
    name: "no-amplification",
    protocol: "bracha",
    title: "f+1 readies convince nobody",
    breaks: "totality",
    about:
      "Each replica echoes the sender's value. It is ready after three equal echoes, and outputs once three replicas are ready. Hearing that f+1 = 2 are ready should make it ready, too, but here it doesn't.",
    repair: "f+1 readies make a replica ready, because one of them is correct.",
    edit: ['count("ready", value) > f)', 'count("ready", value) > 2 * f)'],
  },
  {
    name: "few-echoes",
    protocol: "bracha",
    title: "ready after f+1 echoes",
    breaks: "totality",
    about:
      "Each replica echoes the sender's value, and outputs a value once three replicas are ready for it. Here, f+1 = 2 equal echoes make a replica ready instead of three, so replicas can be ready for different values.",
    repair: "more than (n+f)/2 echoes, which only one value can get.",
    edit: ["> (n + f) / 2", "> f"],
  },
  {
    name: "no-coin",
    protocol: "ben-or",
    title: "0 instead of a coin",
    breaks: "termination",
    about:
      "In each round, a replica waits for only five of the six messages, and the network chooses which. It proposes a value that has four votes, or else a blank. It then takes a value that has two proposals. Without one, it should toss a coin, but here it takes 0. So the network can foresee each step, as in FLP's proof.",
    repair: "a coin. Sooner or later, all coins fall the same way.",
    edit: ["replica.coin()", "0"],
  },
  {
    name: "hasty-decision",
    protocol: "ben-or",
    title: "f+1 proposals decide",
    breaks: "agreement",
    about:
      "A replica hears five of six messages, and proposes a value with four votes. Here, f+1 = 2 proposals decide, but others can hear just one, and toss a coin.",
    repair: "more than (n+f)/2 proposals, so that all hear f+1 of them.",
    edit: ['(n + f) / 2, "propose"', 'f, "propose"'],
  },
];

export const MISTAKE_NAMES: readonly string[] = MISTAKES.map(({ name }) => name);

export function mistakeNamed(name: string): UsualMistake | undefined {
  return MISTAKES.find((each) => each.name === name);
}

/** A mistake in JSON. */
export function mistakeFields({ name, protocol, title, breaks, about, repair }: UsualMistake) {
  return { name, protocol, title, breaks, about, repair };
}

/** The template with the mistake, and a comment above it. */
function withMistake(template: string, { title, repair, edit: [right, wrong] }: UsualMistake): string {
  const at = template.indexOf(right);
  invariant(at >= 0, `the template has no "${right}"`);
  const edited = template.replace(right, wrong);
  const lineStart = edited.lastIndexOf("\n", at + wrong.length - 1) + 1;
  const [before, rest] = [edited.slice(0, lineStart), edited.slice(lineStart)];
  return `${before}${" ".repeat(rest.search(/\S/))}// Flaw: ${title}. Repair: ${repair}\n${rest}`;
}

/** The file of a protocol, a published flaw or a usual mistake. */
export function templateOf(name: string, ending: string): string {
  const mistake = mistakeNamed(name);
  const template = readFileSync(bundled(`protocols/${mistake?.protocol ?? name}.${ending}`), "utf8");
  return mistake === undefined ? template : withMistake(template, mistake);
}

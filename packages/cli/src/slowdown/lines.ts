import { counted, exact, timeSpan } from "@bft/basics/format";
import { truthy } from "@bft/core";
import { type Attack, type Slowdown, WAIT_MIN_MS } from "@bft/sim";
import { type Line, paragraph, span } from "../terminal/line.ts";
import { isFinding, type Measured } from "./attacks.ts";

/** The worst attack of one kind of culprit, and the commands that show it again. */
export type Worst = Measured & Readonly<{ repeat: string; replay: string }>;

const LOADS: Readonly<Record<Attack["load"], string>> = {
  rare: "writes rarely",
  steady: "writes steadily",
  bursts: "writes in bursts",
};

const INDENT = span("  ");

export function worstLines({ attack, slowdown, repeat, replay }: Worst, limit: number, columns: number): readonly Line[] {
  const tone = isFinding(slowdown, limit) ? "bad" : "plain";
  const head = slowdown.violation === null ? `${exact(slowdown.factor, 1)} times as slow` : "a rule is broken";
  return [
    [
      span(`one ${attack.culprit}: `, "strong"),
      span(`${head}${slowdown.deposes ? ", and a correct leader is deposed" : ""}`, tone),
    ],
    ...paragraph(costText(attack, slowdown), columns, "plain", INDENT),
    ...paragraph(attackText(attack), columns, "dim", INDENT),
    [INDENT, span("repeat it: ", "dim"), span(repeat)],
    [INDENT, span("see every event: ", "dim"), span(replay)],
    [],
  ];
}

export function costText({ culprit, absent }: Attack, { of, wait, control, violation }: Slowdown): string {
  if (violation !== null)
    return `${violation.checker}${violation.inControl ? `, with a silent ${culprit}` : ""}: ${violation.what}`;
  const timeOf = ({ ms, isOpen }: Slowdown["wait"]) => `${isOpen ? "more than " : ""}${timeSpan(ms)}`;
  const what = of === "answer" ? "a correct client waits" : `replica ${absent?.replica} catches up in`;
  return `${what} ${timeOf(wait)}; with a silent ${culprit}, ${timeOf(control)}`;
}

function attackText({ liar, behaviour, absent, load, delayMs }: Attack): string {
  return truthy([
    `${liar === null ? "a client" : `replica ${liar}`} tells the lie ${behaviour}`,
    absent && `replica ${absent.replica} ${absent.returns ? "returns after a crash" : "is down"}`,
    `the correct client ${LOADS[load]}`,
    `messages take about ${delayMs} ms`,
  ]).join("; ");
}

/** How a search for slowdowns has ended. */
export interface End {
  readonly done: number;
  readonly seeds: number;
  /** The attacks that have reached the limit, deposed a leader or broken a rule. */
  readonly findings: number;
  readonly limit: number;
  /** True if no culprit has ever lied. */
  readonly isEmpty: boolean;
  /** Why there were no liars, or null. */
  readonly noLiars: string | null;
}

export function closingLines({ done, seeds, findings, limit, isEmpty, noLiars }: End, columns: number): readonly Line[] {
  const attacks = done < seeds ? `${done} of ${counted(seeds, "attack")}` : counted(done, "attack");
  const harm = `a factor of ${limit} or more, a deposed leader or a broken rule`;
  const clean = isEmpty
    ? `no verdict: nobody lied in ${attacks}`
    : `no large slowdown in ${attacks}: every factor is below ${limit}`;
  const notes = truthy([
    noLiars,
    `Times below ${WAIT_MIN_MS} ms count as ${WAIT_MIN_MS} ms. Computing and bandwidth take no time here.`,
  ]);
  return [
    ...(findings > 0
      ? paragraph(`${findings} of ${counted(done, "attack")} caused ${harm}`, columns, "bad")
      : paragraph(clean, columns, isEmpty || done < seeds ? "warn" : "good")),
    ...paragraph(notes.join(" "), columns, "dim"),
  ];
}

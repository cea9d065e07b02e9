import { idList, range, truthy, without } from "@bft/core";
import { World } from "@bft/sim";
import { planIn } from "./board.ts";

/** How a board without a finding begins. */
export interface BoardOpening {
  readonly protocol: string;
  readonly liars: readonly number[];
  /** When the faults end. A replica gives up on its first view after about 5 seconds. */
  readonly ms: number;
  /** If true, the correct replicas must answer both requests after the faults, so that a stall counts too. */
  readonly mustFinish: boolean;
}

/** These rules hold in a correct protocol, but a board goes on until its users are harmed. */
const INNER_RULES = ["finality", "decisions", "agreements"];

/**
 * The first leader hears of a request one second before the others. With this slow clock, it is still the last to give
 * up on its view. Otherwise, a rule that delays its execution would also change the order of the view change.
 */
const LEADER_CLOCK_RATE = 0.8;

/**
 * Alice asks only the first leader for a seat, and Bob asks only the others. So these give up on that leader, and the
 * next one knows only of Bob. No message is sent again before the faults end.
 */
export function openingText({ protocol, liars, ms, mustFinish }: BoardOpening): string {
  const head = [
    `protocol: ${protocol}`,
    `liars: ${liars.map((id) => `${id} silent`).join(", ") || "none"}`,
    `without: ${INNER_RULES.join(", ")}`,
    "status interval: 60000 ms",
    "client retry: 1000 ms",
  ];
  const end = `${ms} ms  end of faults; ${mustFinish ? "clients are idle; replicas resend at once" : "none must finish"}`;
  const world = new World(planIn([...head, "script:", end].join("\n")).plan, () => {}, false);
  world.begin();
  const leader = world.replicas[0]?.status()?.primary ?? 0;
  const others = idList(without(range(world.plan.replicas), leader));
  const script = truthy([
    `cut client 0 off from ${others}`,
    `cut client 1 off from ${leader}`,
    `lose every request from ${others} to ${leader}`,
    'client 0 submits "set seat Alice"',
    'client 1 submits "set seat Bob"',
  ]);
  const rates = range(world.plan.replicas).map((id) => (id === leader ? LEADER_CLOCK_RATE : 1));
  return [...head, `clock rates: ${rates.join(" ")}`, "script:", ...script.map((line) => `0 ms  ${line}`), end].join("\n");
}

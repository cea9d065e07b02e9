import { allGroups, CUT, type Fault, type LinkImpairment, SOUND } from "@bft/basics/faults";
import type { Action, Ids, UntimedAction } from "./plan.ts";

export type UntimedActions = readonly (UntimedAction | readonly UntimedAction[])[];

export function at(time: number, ...actions: UntimedActions): Action[] {
  return actions.flat().map((action) => ({ at: time, ...action }));
}

export function ask(client: number, ...operations: readonly string[]): UntimedAction {
  return { kind: "submit", client, operations, readOnly: false };
}

export const kill = (replica: number, effects = 0, torn = 0): UntimedAction => ({ kind: "crash", replica, effects, torn });
export const killAll = (replicas: Ids) => replicas.map((replica) => kill(replica));
export const powerCut = (replica: number, effects: number, torn: number): UntimedAction => ({
  kind: "power-cut",
  replica,
  effects,
  torn,
});
export const restart = (replica: number): UntimedAction => ({ kind: "restart", replica });
export const pause = (replica: number): UntimedAction => ({ kind: "pause", replica });
export const resume = (replica: number): UntimedAction => ({ kind: "resume", replica });
export const lie = (replica: number, behaviour: string): UntimedAction => ({
  kind: "behave",
  replica,
  behaviour,
  accomplices: [replica],
});

export const cut = (from: Ids, to: Ids): UntimedAction => ({ kind: "cut", from, to });
export const part = (one: Ids, other: Ids) => [cut(one, other), cut(other, one)];
export const cutClient = (client: number, ...replicas: Ids): UntimedAction => ({ kind: "cut-client", client, replicas });
export const clog = (from: Ids, to: Ids): UntimedAction => ({ kind: "clog", from, to });
export const delay = (one: Ids, other: Ids) => [clog(one, other), clog(other, one)];
/** Also reopens a link that was cut. */
export const lag = (from: Ids, to: Ids, delayMs: number): UntimedAction => ({
  kind: "impair",
  from,
  to,
  impairment: { ...SOUND, delayMs },
});
export const healLink = (from: number, to: number): UntimedAction => ({
  kind: "impair",
  from: [from],
  to: [to],
  impairment: null,
});
export const HEAL_LINKS: UntimedAction = { kind: "mend" };

export function actionsOfFault(fault: Fault, replicas: number): readonly UntimedAction[] {
  switch (fault.kind) {
    case "kill":
      return killAll(fault.replicas);
    case "restart":
    case "pause":
    case "resume":
      return fault.replicas.map((replica): UntimedAction => ({ kind: fault.kind, replica }));
    case "byzantine": {
      const accomplices = fault.behaviour === null ? [] : fault.replicas;
      return fault.replicas.map((replica) => ({ kind: "behave", replica, behaviour: fault.behaviour, accomplices }));
    }
    case "partition": {
      const groups = allGroups(fault.groups, replicas, fault.oneWay);
      const others = (group: Ids) => groups.filter((each) => each !== group).flat();
      const senders = fault.oneWay ? groups.slice(0, 1) : groups;
      return [HEAL_LINKS, ...senders.map((from): UntimedAction => ({ kind: "cut", from, to: others(from), partition: true }))];
    }
    case "link": {
      const { from, to, oneWay, impairment } = fault;
      const dropsAll = Object.entries(CUT).every(([name, value]) => impairment?.[name as keyof LinkImpairment] === value);
      const isCut = dropsAll && impairment?.kind === undefined;
      const directions = [{ from, to }, ...(oneWay ? [] : [{ from: to, to: from }])];
      return directions.map((links) => (isCut ? { kind: "cut", ...links } : { kind: "impair", ...links, impairment }));
    }
    case "heal":
      return [HEAL_LINKS];
  }
}

import type { Command, ReplicaId, Reply, Request, SeqNum, View } from "@bft/core";
import { getOrCreate, makeValue, requestText } from "@bft/core";
import { type Behaviour, type Effects, hasFired, type Liar, withOldRequests, withoutMessages } from "../../../byzantine/lie.js";
import { LatestMap } from "../../../collections.js";
import { modelOf } from "../../../linearizability/model.js";
import { type CrashInput, type CrashLiar, type CrashLies, clientRequest, replicaMessage } from "./messages.js";

const TIMER = "lie: lead on";

export function leaderLies(leaderCompares: boolean): CrashLies {
  return {
    "silent-primary": {
      summary: "as leader sends heartbeats and nothing else: no value is ever ordered",
      holds: "progress: heartbeats arrive, so nobody replaces it; in PBFT backups wait for known requests, not for heartbeats",
      create(liar) {
        const leadership = new Leadership(liar);
        const silence = liar.replacing(({ message }, to) => {
          if (!liar.messages.isLeaders(message)) return null;
          const heartbeat = liar.messages.withoutValues(message);
          return heartbeat === null ? [] : liar.tell(to, heartbeat);
        });
        let isTimed = false;
        return (input, honest) => {
          const effects = silence(input, honest);
          leadership.observe(input, effects);
          isTimed &&= !hasFired(input, TIMER);
          if (leadership.view === null || leadership.isDeposed || isTimed) return effects;
          isTimed = true;
          // An honest leader stops its heartbeats if nobody answers its proposals. So the liar must repeat them itself.
          return [...effects, ...leadership.resendPeriodically(input)];
        };
      },
    },
    "invent-operation": {
      summary: `as leader adds operations that no client asked for, in its messages to ${leaderCompares ? "half of the others" : "the others"}`,
      holds:
        "validity: replicas execute what nobody asked for, because values carry no client signatures; in PBFT each backup checks them",
      create(liar) {
        let earlier: readonly string[] | null = null;
        return replacingCommands(liar, (commands) => {
          const last = commands.at(-1);
          if (last === undefined) return commands;
          const added = earlier ?? last.operations;
          earlier = last.operations;
          return [...commands.slice(0, -1), { ...last, operations: [...last.operations, ...added] }];
        });
      },
    },
    // A leader that compares acknowledgements still needs a majority for its true proposal, so it can deceive only half
    // of the others. Then `repeatRequest` would have the same effect as `equivocate`.
    ...(leaderCompares ? {} : { "repeat-request": repeatRequest }),
    "commit-early": {
      summary:
        "as leader declares a value chosen as soon as it proposes it, and answers the client before any other replica has it",
      holds:
        "linearizability: an answered write is lost with the leader; in PBFT a client waits for f+1 replies, and each replica for a quorum of commits",
      create(liar) {
        const leadership = new Leadership(liar);
        const answers = answering(liar);
        const early = liar.replacing(({ message, attachment }, to) => {
          const declaration = liar.messages.declaringChosen(message);
          return declaration && liar.tell(to, declaration, attachment);
        });
        return (input, honest) => {
          leadership.observe(input, honest);
          answers.follow(honest);
          const given = leadership.isDeposed ? [] : answers.give(clientRequest(input), leadership.view);
          return [...early(input, honest), ...given];
        };
      },
    },
    "stale-leader": {
      summary: "as leader continues after another one was elected, and answers clients from its old state",
      holds:
        "linearizability: replicas notice its old number, but a client that believes one answer reads old data; in PBFT it needs f+1 replies",
      occasion: { needs: "view-change" },
      create(liar) {
        const leadership = new Leadership(liar);
        const answers = answering(liar);
        return (input, honest) => {
          leadership.observe(input, honest);
          if (!leadership.isDeposed) {
            answers.follow(honest);
            return honest;
          }
          const given = answers.give(clientRequest(input), leadership.view);
          return [...withoutMessages(honest), ...given, ...leadership.resendPeriodically(input)];
        };
      },
    },
  };
}

const repeatRequest: CrashLies[string] = {
  summary: "as leader orders old, executed commands again",
  holds: "nothing: the client table prevents a second execution on every replica, as in PBFT",
  create(liar) {
    const withOld = withOldRequests<Command>();
    return replacingCommands(liar, (commands) => (commands.length === 0 ? null : withOld(commands)) ?? commands);
  },
};

/** This is more than a window holds, so a value that is sent again gets the same replacement. */
export const VALUES_MAX = 2048;

/** To tell the truth about a proposal, `replacing` returns the same array. */
function replacingCommands(liar: CrashLiar, replacing: (commands: readonly Command[]) => readonly Command[]): Behaviour {
  const deceived = liar.messages.leaderCompares ? liar.halves[1] : liar.others;
  const replaced = new LatestMap<string, readonly Command[]>(VALUES_MAX);
  return liar.replacing((signed, to) => {
    const lie = liar.replaceValues(signed, (value, seq) => {
      const commands = getOrCreate(replaced, placeOf(seq, value.digest), () => replacing(value.commands));
      return commands === value.commands ? value : makeValue(commands, liar.ports);
    });
    return lie && liar.split(to, signed, deceived, liar.sign(lie.message, lie.attachment));
  });
}

class Leadership {
  readonly #liar: CrashLiar;
  /** The latest ballot or term that the liar has led. */
  view: View | null = null;
  #highest = 0;
  /** The latest message that the liar sent as leader to each replica. */
  readonly #latest = new LatestMap<ReplicaId, Effects[number]>(256);

  constructor(liar: CrashLiar) {
    this.#liar = liar;
  }

  get isDeposed(): boolean {
    return this.view !== null && this.#highest > this.view;
  }

  observe(input: CrashInput, sent: Effects): void {
    const { messages } = this.#liar;
    const received = replicaMessage(input);
    if (received !== null) this.#highest = Math.max(this.#highest, messages.viewOf(received.message));
    for (const effect of sent) {
      const own = this.#liar.own(effect);
      if (own === null || !messages.isLeaders(own.message)) continue;
      for (const to of this.#liar.receivers(effect)) this.#latest.set(to, { kind: "send", to, signed: own });
      this.view = Math.max(this.view ?? 0, messages.viewOf(own.message)) as View;
    }
  }

  resendPeriodically(input: CrashInput): Effects {
    const again = hasFired(input, TIMER) ? this.#latest.values() : [];
    return [...again, { kind: "start-timer", timer: TIMER, delayMs: this.#liar.config.statusIntervalMs }];
  }
}

/** All clients together usually have fewer outstanding requests than this. */
export const REQUESTS_MAX = 4096;

export function placeOf(seq: number, digest: string): string {
  return `${seq}/${digest}`;
}

/** The returned function executes a request on the liar's own copy of the state. It returns null for a repeated request. */
export function executing({ context }: Liar) {
  const model = modelOf(context.service);
  const executed = new LatestMap<string, true>(REQUESTS_MAX);
  let { state } = context;
  return (request: Pick<Request, "client" | "timestamp" | "operations">, seq: SeqNum): Reply["results"] | null => {
    if (executed.has(requestText(request))) return null;
    executed.set(requestText(request), true);
    const after = model.run(state, { ...request, seq });
    state = after.state;
    return after.results;
  };
}

/** Answers clients from the liar's own copy of the state, without asking other replicas. */
function answering(liar: Liar) {
  const execute = executing(liar);
  let last = 0;
  return {
    follow(effects: Effects): void {
      for (const { seq, requests } of effects.filter((each) => each.kind === "executed")) {
        last = Math.max(last, seq);
        for (const request of requests) execute(request, seq);
      }
    },
    /** Answers a client as if its request were ordered next. */
    give(request: Request | null, view: View | null): Effects {
      if (request === null || view === null) return [];
      const seq = Math.min(last + 1, Number.MAX_SAFE_INTEGER) as SeqNum;
      const results = execute(request, seq);
      if (results === null) return [];
      const { client, session, timestamp } = request;
      const reply: Reply = { kind: "reply", view, client, session, timestamp, seq, ordered: true, results };
      return [{ kind: "reply", to: client, signed: liar.sign(reply) }];
    },
  };
}

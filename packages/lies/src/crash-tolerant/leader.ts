import {
  type Command,
  getOrCreate,
  LatestMap,
  makeValue,
  type Ports,
  type ReplicaId,
  type Reply,
  type Request,
  requestText,
  type SeqNum,
  sameItems,
  type Value,
  type View,
  without,
} from "@bft/core";
import { modelOf } from "@bft/observe";
import { type Behaviour, type Effects, firstTimeCheck, hasFired, startTimer, withOldRequests, withoutMessages } from "../lie.ts";
import { type Content, type CrashInput, type CrashLiar, type CrashLies, placeOf, replicaMessage } from "./messages.ts";

const TIMER = "lie: lead on";

export function leaderLies(leaderCompares: boolean): CrashLies {
  return {
    "silent-primary": {
      summary: "as leader sends heartbeats and nothing else: no value is ever ordered",
      holds: "progress: heartbeats arrive, so nobody replaces it; in PBFT backups wait for known requests, not for heartbeats",
      create(liar) {
        const leadership = leadershipOf(liar);
        const silence = liar.replacing(({ message }, to) => {
          if (!liar.messages.isLeaders(message)) return null;
          const heartbeat = liar.messages.withoutValues(message);
          return heartbeat === null ? [] : liar.tell(to, heartbeat);
        });
        let isTimed = false;
        return (input, honest) => {
          const effects = silence(input, honest);
          const role = leadership.observe(input, effects);
          isTimed &&= !hasFired(input, TIMER);
          if (role !== "leader" || isTimed) return effects;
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
    // A leader that compares acknowledgements needs a majority for its true proposal, so the liar deceives only half of
    // the followers.
    // The halves would get different values, so `repeatRequest` would break agreement, just like `equivocate`.
    ...(leaderCompares ? {} : { "repeat-request": repeatRequest }),
    "commit-early": {
      summary:
        "as leader declares a value chosen as soon as it proposes it, and answers the client before any other replica has it",
      holds:
        "linearizability: an answered write is lost with the leader; in PBFT a client waits for f+1 replies, and each replica for a quorum of commits",
      create(liar) {
        const leadership = leadershipOf(liar);
        const early = liar.replacing(({ message, attachment }, to) => {
          const declaration = liar.messages.declaringChosen(message);
          return declaration && liar.tell(to, declaration, attachment);
        });
        return (input, honest) => {
          const role = leadership.observe(input, honest);
          leadership.follow(honest);
          const given = role === "leader" ? leadership.answer(input) : [];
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
        const leadership = leadershipOf(liar);
        return (input, honest) => {
          if (leadership.observe(input, honest) === "deposed")
            return [...withoutMessages(honest), ...leadership.answer(input), ...leadership.resendPeriodically(input)];
          leadership.follow(honest);
          return honest;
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

/** Larger than a window, so that the liar still knows a value's replacement when it resends that value. */
const VALUES_MAX = 2048;

/** To tell the truth about a proposal, `replacing` returns the same array. */
function replacingCommands(liar: CrashLiar, replacing: (commands: readonly Command[]) => readonly Command[]): Behaviour {
  const deceived = liar.messages.leaderCompares ? liar.halves[1] : liar.others;
  const replaced = new LatestMap<string, readonly Command[]>(VALUES_MAX);
  return liar.replacing((signed, to) => {
    const lie = liar.replaceValues(signed, (value, place) => {
      const commands = getOrCreate(replaced, place, () => replacing(value.commands));
      return commands === value.commands ? value : makeValue(commands, liar.ports);
    });
    return lie && liar.split(to, signed, deceived, liar.sign(lie.message, lie.attachment));
  });
}

/** Follows the views that the liar leads, and answers clients without the other replicas. */
function leadershipOf(liar: CrashLiar) {
  const { messages } = liar;
  const execute = executing(liar);
  const latest = new LatestMap<ReplicaId, Effects[number]>(256);
  /** The latest ballot or term that the liar has led. */
  let view: View | null = null;
  let highest = 0;
  let lastExecuted = 0;

  return {
    observe(input: CrashInput, sent: Effects): "follower" | "leader" | "deposed" {
      const received = replicaMessage(input);
      if (received !== null) highest = Math.max(highest, messages.viewOf(received.message));
      for (const effect of sent) {
        const own = liar.own(effect);
        if (own === null || !messages.isLeaders(own.message)) continue;
        for (const to of liar.receivers(effect)) latest.set(to, { kind: "send", to, signed: own });
        view = Math.max(view ?? 0, messages.viewOf(own.message)) as View;
      }
      if (view === null) return "follower";
      return highest > view ? "deposed" : "leader";
    },

    follow(effects: Effects): void {
      for (const { seq, requests } of effects.filter((each) => each.kind === "executed")) {
        lastExecuted = Math.max(lastExecuted, seq);
        for (const request of requests) execute(request, seq);
      }
    },

    /** Answers a client as if its request were ordered next. */
    answer(input: CrashInput): Effects {
      const request = clientRequest(input);
      if (request === null || view === null) return [];
      const seq = Math.min(lastExecuted + 1, Number.MAX_SAFE_INTEGER) as SeqNum;
      const results = execute(request, seq);
      if (results === null) return [];
      const { client, session, timestamp } = request;
      const reply: Reply = { kind: "reply", view, client, session, timestamp, seq, ordered: true, results };
      return [{ kind: "reply", to: client, signed: liar.sign(reply) }];
    },

    resendPeriodically(input: CrashInput): Effects {
      const again = hasFired(input, TIMER) ? latest.values() : [];
      return [...again, startTimer(TIMER, liar.config.statusIntervalMs)];
    },
  };
}

const REQUESTS_MAX = 4096;

/** Executes requests on the liar's own copy of the state. A repeated request gives null. */
function executing({ context }: CrashLiar) {
  const model = modelOf(context.service);
  const isNew = firstTimeCheck(REQUESTS_MAX);
  let { state } = context;
  return (request: Pick<Request, "client" | "timestamp" | "operations">, seq: SeqNum): Reply["results"] | null => {
    if (!isNew(requestText(request))) return null;
    const after = model.run(state, { ...request, seq });
    state = after.state;
    return after.results;
  };
}

const SWAP_TIMER = "lie: wait for another command";

/**
 * Once the liar has lied, it sends no snapshots to the deceived half, because a snapshot has the state of the other
 * half.
 */
export const equivocate: CrashLies[string] = {
  summary:
    "as leader orders commands one way for half of the others and another way for the rest, and tells each client that it came first",
  holds:
    "agreement: each half forms a majority with the liar and executes its own order; in PBFT two quorums share a correct replica, which votes once",
  create(liar) {
    const { messages } = liar;
    const values = otherValues(liar.ports);
    const results = otherResults(liar, values);
    const [, second] = liar.halves;
    /** A message for the second half that waits until its replacement values are known. */
    let held: Content | null = null;
    let lied = false;

    /**
     * Returns the message for the second half.
     * Null means the true message. "open" means that a replacement isn't known yet.
     */
    const otherwise = (content: Content): Content | "open" | null => {
      let isOpen = false;
      const lie = liar.replaceValues(content, (value, place) => {
        isOpen ||= place === values.open();
        return values.insteadOf(place) ?? value;
      });
      return isOpen ? "open" : lie;
    };

    const splitHalves = liar.replacing((signed, to) => {
      const deceived = to.filter((id) => second.includes(id));
      if (deceived.length === 0) return null;
      const rest = liar.send(without(to, ...second), signed);
      if (messages.isSnapshot(signed.message)) return lied ? rest : null;
      const lie = otherwise(signed);
      if (lie === null) return null;
      lied = true;
      if (lie !== "open") return [...rest, ...liar.tell(deceived, lie.message, lie.attachment)];
      held ??= signed;
      return rest;
    });

    const release = (): Effects => {
      const lie = held && otherwise(held);
      if (lie === "open") return [];
      held = null;
      return lie === null ? [] : liar.tell(second, lie.message, lie.attachment);
    };

    return (input, honest) => {
      const before = values.open();
      if (hasFired(input, SWAP_TIMER)) values.giveUp();
      for (const own of liar.ownIn(honest))
        if (messages.isLeaders(own.message))
          liar.replaceValues(own, (value, place) => {
            values.note(place, value);
            return value;
          });
      results.follow(honest);
      const command = clientRequest(input);
      if (command !== null && !results.hasExecuted(command)) values.offer(command);
      const effects = splitHalves(input, liar.changeReplies(honest, results.favour));
      const first = release();
      if (values.open() === null || values.open() === before) return [...first, ...effects];
      return [...first, ...effects, startTimer(SWAP_TIMER, liar.config.viewChangeTimeoutMs)];
    };
  },
};

/**
 * Makes the "other order", which the deceived half gets, by swapping neighbouring commands.
 * Each real command appears in it once.
 */
export function otherValues(ports: Ports) {
  const others = new LatestMap<string, Value>(VALUES_MAX);
  /** A value with a single command, which waits to swap places with the next value. */
  let waiting: { readonly place: string; readonly value: Value } | null = null;
  /**
   * `command` was moved forward in the other order.
   * When the true order reaches `command`, the other order gets `instead` there.
   */
  let swapped: { readonly command: string; readonly instead: Command } | null = null;
  /** Commands that waited in vain for a swap. The other order appends them to the next value. */
  let late: readonly Command[] = [];
  const replace = (place: string, commands: readonly Command[]) => others.set(place, makeValue(commands, ports));

  return {
    open: () => waiting?.place ?? null,
    insteadOf: (place: string): Value | null => others.get(place) ?? null,

    note(place: string, value: Value): void {
      const { commands } = value;
      if (commands.length === 0 || others.has(place) || waiting?.place === place) return;
      const unswapped = commands.map((command) => (requestText(command) === swapped?.command ? swapped.instead : command));
      if (!sameItems(unswapped, commands)) {
        replace(place, unswapped);
        swapped = null;
      } else if (waiting !== null) {
        others.set(waiting.place, value);
        others.set(place, waiting.value);
        waiting = null;
      } else if (commands.length > 1 || late.length > 0) {
        replace(place, [...commands.toReversed(), ...late]);
        late = [];
      } else waiting = { place, value };
    },

    /** A client's new command swaps places with the waiting command. */
    offer(command: Command): void {
      const [instead] = waiting?.value.commands ?? [];
      if (waiting === null || instead === undefined || swapped !== null || requestText(command) === requestText(instead)) return;
      replace(waiting.place, [command]);
      swapped = { command: requestText(command), instead };
      waiting = null;
    },

    /**
     * No second command arrived in time.
     * So the other order gets an empty value here, and gets the waiting command later.
     */
    giveUp(): void {
      if (waiting === null) return;
      replace(waiting.place, []);
      late = waiting.value.commands;
      waiting = null;
    },
  };
}

function otherResults(liar: CrashLiar, values: ReturnType<typeof otherValues>) {
  const execute = executing(liar);
  /** The position of each request in the honest replica's order. */
  const ranks = new LatestMap<string, number>(REQUESTS_MAX);
  const others = new LatestMap<string, { readonly rank: number } & Pick<Reply, "seq" | "results">>(REQUESTS_MAX);
  /** Batches that the liar has executed in the honest order, but not yet in the other order. */
  const ahead: Extract<Effects[number], { readonly kind: "executed" }>[] = [];
  let rank = 0;
  let otherRank = 0;
  return {
    follow(effects: Effects): void {
      for (const effect of effects.filter((each) => each.kind === "executed")) {
        for (const request of effect.requests) ranks.set(requestText(request), rank++);
        ahead.push(effect);
      }
      const open = ahead.findIndex(({ seq, digest }) => placeOf(seq, digest) === values.open());
      for (const { seq, digest, requests } of ahead.splice(0, open === -1 ? ahead.length : open))
        for (const command of values.insteadOf(placeOf(seq, digest))?.commands ?? requests) {
          const results = execute(command, seq);
          if (results !== null) others.set(requestText(command), { rank: otherRank++, seq, results });
        }
    },
    hasExecuted: (request: Command) => ranks.has(requestText(request)),
    /** Answers from the order that executes the client's request earlier. */
    favour(reply: Reply): Reply {
      const other = others.get(requestText(reply));
      const isEarlier = other !== undefined && other.rank < (ranks.get(requestText(reply)) ?? 0);
      return isEarlier ? { ...reply, seq: other.seq, results: other.results } : reply;
    },
  };
}

function clientRequest(input: CrashInput): Request | null {
  if (input.kind !== "message" || input.via.role !== "client" || input.signed.kind !== "request") return null;
  return input.signed.message as Request;
}

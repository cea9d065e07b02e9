import { Flags } from "@oclif/core";
import { command } from "../../command-line/command.js";
import { durationFlag, wholeNumberFlag } from "../../command-line/flags.js";
import { allowOwnCode } from "../../command-line/own-code.js";
import { exploreAll } from "../../sim/explore.js";
import { outFlag, pinFlags } from "../../sim/flags.js";

export default command({
  summary: "try everything that can happen to a small cluster within a bound",
  description: [
    "Two clients submit one request each. Messages arrive late, twice or never, timers fire at any time, replicas restart, and some lie. The command runs the real code in all these cases, but assumes that most orders of votes make no difference (docs/explore.md). It looks only at the first sequence number: first within one view, then within two, and so on. If that takes too long, the last part of the time goes to random runs, which can be longer.",
    "If a rule is broken, it saves the run as a transcript for bft sim replay. It is the shortest one, unless a random run has found it. This works with pbft and with protocols that have certificates.",
    "With --json: {complete, interrupted, views, states, replicaStates, depth, unconfirmed, randomRuns, liars: [[id]], violation: {checker, what} | null, transcript}. Everything within that many views has been tried.",
    "Exit codes: 0 if no rule is broken within the bound; 1 for a violation; 2 for a usage error, or if the time was not enough; 130 if you interrupted it.",
  ],
  examples: [
    "bft sim explore --views 1 # everything that can happen in the first view of PBFT while one of four replicas lies",
    "bft sim explore --replicas 3 --views 1 # one replica too few: the shortest run in which replicas execute different requests",
    "bft sim explore --protocol ./mine.js --budget 1h # your own protocol, for up to an hour",
  ],
  flags: {
    views: wholeNumberFlag("number of views, with the first one", 1, 10, { default: 2 }),
    timeouts: wholeNumberFlag("let timers fire only in this many views (default: in all)", 0, 10),
    liars: wholeNumberFlag("number of replicas that lie", 0, 3, { default: 1 }),
    replicas: wholeNumberFlag("number of replicas, instead of as many as the protocol needs", 1, 7, { exclusive: ["f"] }),
    // Scripts for earlier versions use this flag, which has no effect.
    restarts: Flags.integer({ hidden: true }),
    budget: durationFlag("stop after this time", "5m"),
    protocol: pinFlags.protocol,
    f: pinFlags.f,
    out: outFlag,
  },
  async run({ flags, output, root }) {
    allowOwnCode(root);
    return await exploreAll(flags, output);
  },
});

import { misuse } from "@bft/basics/cli-error";
import { dirFlag } from "@bft/basics/errors";
import { parseKinds } from "@bft/basics/faults";
import { BRIEFLY_MS } from "@bft/cluster/look/look";
import { directionsOf } from "@bft/cluster/running/links";
import { LINK_DELAY_MS_MAX } from "@bft/net";
import { folderCommand } from "../command-line/command.ts";
import { durationFlag, listFlag, requiredArg, shareFlag, switchFlag } from "../command-line/flags.ts";
import { concluded, kindsWarning, linkLines, replacementNotes } from "../faults/link-faults.ts";
import { replicasIn } from "../faults/roles.ts";
import { running } from "../running/running.ts";

export default folderCommand({
  summary: "make the link between two replicas slow or unreliable",
  description: [
    "The new faults replace earlier ones on this link, which the command then names. If bft partition has cut the link, it stays cut until bft heal or --off. Messages stay in order unless you use --reorder. A restart ends the faults of what that replica sends, but not of what it receives. A node (bft up --node) keeps both. Links between nodes can have --delay and --jitter, but no other fault.",
    "With --kind, the faults affect only the kinds of message that you name, and the other kinds pass at once. An unknown kind gets the list of the protocol's kinds. Nodes and single-shot protocols have no --kind.",
    "With --json: {links: [{from, to}], impairment, told, notTold: [{replica, state}], done}. With --off, impairment is null. With --kind, it has the field kind, in which commas join the names.",
    "Exit codes: 0 if the link was changed; 1 if not, because a replica is down, paused or busy (with --json, done is false).",
  ],
  examples: [
    "bft link 0 2 --delay 50ms --jitter 10ms",
    "bft link 0 2 --drop 0.1 --duplicate 0.05 --reorder 0.1",
    "bft link 0 2 --drop 1 --one-way # replica 2 hears nothing from replica 0, but replica 0 still hears replica 2",
    "bft link primary all --delay 200ms # slow down all links of the primary",
    "bft link 0 all --drop 1 --kind commit # replica 0 neither sends nor receives commits",
    "bft link all 3 --drop 1 --kind prepare,commit --one-way # replica 3 gets no votes",
    "bft link 0 2 --off",
  ],
  args: {
    from: requiredArg("id of a replica, several ids such as 0,1, primary or all"),
    to: requiredArg("the same for the other end of the link"),
  },
  flags: {
    delay: durationFlag("how long to delay every message"),
    jitter: durationFlag("maximum random delay in addition to --delay"),
    drop: shareFlag("share of messages that are lost"),
    duplicate: shareFlag("share of messages that are sent twice"),
    reorder: shareFlag("share of messages that arrive after later ones"),
    kind: listFlag("affect only these kinds of message, such as commit or prepare,commit; can be repeated", "<a,b,…>", {
      multipleNonGreedy: true,
    }),
    "one-way": switchFlag("affect only messages from the first replica to the second"),
    off: switchFlag("remove all faults from this link"),
  },
  async run({ args, flags, openAny, output }) {
    const { delay: delayMs = 0, jitter: jitterMs = 0, drop = 0, duplicate = 0, reorder = 0, kind, off } = flags;
    const hasFault = [flags.delay, flags.jitter, flags.drop, flags.duplicate, flags.reorder].some((value) => value !== undefined);
    if (off && (hasFault || kind !== undefined)) throw misuse("--off removes all faults from the link; omit the other flags");
    if (!off && !hasFault) throw misuse("name a fault, such as --delay 50ms or --drop 0.1, or use --off to remove all faults");
    for (const [flag, ms] of Object.entries({ delay: delayMs, jitter: jitterMs }))
      if (ms > LINK_DELAY_MS_MAX) throw misuse(`--${flag} can be at most ${LINK_DELAY_MS_MAX / 1000}s`);
    const kinds = kind === undefined ? null : parseKinds(kind);
    if (kinds?.ok === false) throw misuse(kinds.error);
    const impairment = off ? null : { delayMs, jitterMs, drop, duplicate, reorder, ...(kinds && { kind: kinds.value }) };
    const cluster = running(await openAny());
    const from = await replicasIn(args.from, cluster);
    const to = await replicasIn(args.to, cluster);
    const ends = { from, to, oneWay: flags["one-way"] };
    const links = directionsOf(from.join(), to.join(), ends.oneWay, cluster.config);
    const before = impairment && (await cluster.look(BRIEFLY_MS));
    const fault = { kind: "link", ...ends, impairment } as const;
    const result = await cluster.cause(fault);
    output.object({ links, impairment, ...result });
    if (result.told.length > 0) output.lines(linkLines(ends, impairment && { ...impairment, cut: false }, dirFlag(cluster.dir)));
    const changed = links.filter((link) => result.told.includes(link.from));
    if (before && impairment) output.warn(...replacementNotes(before, changed, impairment));
    output.warn(kindsWarning(cluster.facts.protocol, [fault]));
    return concluded(output, result, cluster, impairment === null);
  },
});

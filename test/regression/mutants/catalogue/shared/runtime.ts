import { runtimeMutantsOf } from "../../mutant.ts";

/** What runs the protocols of one file. With each of these bugs, one liar can stop a cluster, or break a promise. */
export const RUNTIME = [
  ...runtimeMutantsOf("./two-chain.js", [
    {
      name: "certificates-skip-justifies",
      section: "docs/protocols/idioms.md",
      what: "keeps and forwards a certificate in which a liar's vote claims a lock without evidence",
      breaks: { Claims: { isJustified: () => () => true } },
    },
  ]),
  ...runtimeMutantsOf("hotstuff", [
    {
      name: "votes-can-be-padded",
      section: "docs/reference/runtime.md",
      what: "accepts a vote with spaces and batches that nothing refers to, and builds it into a certificate",
      breaks: { Forms: { isWellFormed: () => () => true } },
    },
    {
      name: "votes-can-have-any-fields",
      section: "docs/reference/runtime.md",
      what: "ignores the table, so a liar can pad a vote in fields of its own",
      breaks: { tableOf: () => () => null },
    },
    {
      name: "votes-nest-as-deep-as-messages",
      section: "docs/reference/runtime.md",
      what: "accepts a vote whose certificates are so deep that a certificate with this vote can't be read",
      breaks: { tableOf: () => () => null, depthOf: () => () => 2 },
    },
    {
      name: "questions-are-remembered",
      section: "docs/reference/runtime.md",
      what: "remembers the latest message of each kind on disk, so a liar can fill the log of an idle cluster",
      breaks: {},
      edits: [
        { find: "timedOut: 0, blocks: [] });", replace: "timedOut: 0, blocks: [], latest: {} });" },
        {
          find: "onMessage(message, from) {",
          replace: "onMessage(message, from) { my.latest = { ...my.latest, [message.kind]: message };",
        },
      ],
    },
  ]),
  ...runtimeMutantsOf("tendermint", [
    {
      name: "batches-have-no-limit",
      section: "docs/reference/runtime.md",
      what: "locks a batch that no longer fits into a message together with its proof",
      breaks: { Forms: { isBatchSize: () => () => true } },
    },
    {
      name: "valid-messages-are-free",
      section: "docs/reference/runtime.md",
      what: "checks any number of signatures for a replica, as long as they are valid",
      breaks: { Allowances: { allows: () => () => true } },
    },
  ]),
  ...runtimeMutantsOf("./pbft.js", [
    {
      name: "view-changes-carry-batches",
      section: "§4.4",
      what: "puts the prepared batches into its view-change, and nobody checks that the new-view still fits",
      breaks: { whyTooLarge: () => () => null },
      edits: [
        { find: 'proof: { prepared: "prepared" }', replace: 'proof: { prepared: "prepared", batch: "batch" }' },
        { find: "proofs.push({ prepared: proof.prepared });", replace: "proofs.push(proof);" },
      ],
    },
    {
      name: "only-the-outermost-batch-is-checked",
      section: "docs/reference/runtime.md",
      what: "has its batch in a record, where nobody checks the clients' signatures",
      breaks: { mayWaitForVouchers: () => (_, own) => own.name === "pre-prepare" },
      edits: [
        { find: 'digest: "digest", batch: "batch | null" },', replace: 'digest: "digest", block: "block" },' },
        { find: "records: { ", replace: 'records: { block: { batch: "batch | null" }, ' },
        { find: "digest: batch.digest, batch });", replace: "digest: batch.digest, block: { batch } });" },
        { find: "digest, batch: null });", replace: "digest, block: { batch: null } });" },
        { find: "? proposal.batch :", replace: "? proposal.block.batch :" },
        {
          find: "(message.batch === null || message.batch.digest === message.digest)",
          replace: "(message.block.batch?.digest ?? message.digest) === message.digest",
        },
      ],
    },
    {
      name: "a-liar-joins-forever",
      section: "docs/design/replicas.md#lost-disks",
      what: "begins each epoch with the same leader, and executes any number of joins",
      breaks: { firstLeaderOf: () => () => 0, isTooSoon: () => () => false },
    },
  ]),
];

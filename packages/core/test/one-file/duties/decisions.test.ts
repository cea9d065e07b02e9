import { expect } from "chai";
import type { Header } from "../../../src/runtime/one-file/interface.ts";
import { fromThree, proofsOf, running } from "../../support/duties.ts";
import { batchNamed } from "../../support/forge.ts";
import { certified, reasonsIn } from "../../support/hosted.ts";

const [a, b, c] = [batchNamed("a"), batchNamed("b", 2), batchNamed("c", 3)];

describe("A file with decides", () => {
  const ballot = { seq: "number", view: "number", digest: "digest | null" };
  const same = ["seq", "view", "digest"];
  const table = {
    messages: { block: { batch: "batch" }, vote: ballot, final: { view: "number" } },
    certificates: {
      fast: { of: "vote", same, votes: ({ replicas }: { replicas: number }) => replicas },
      slow: { of: "vote", same },
      finals: { of: "final", same: ["view"] },
    },
    decides: ["fast", ["finals", "slow"]],
  };
  const vote = { kind: "vote", seq: 1, view: 0, digest: a.digest };
  const final = { kind: "final", view: 0 };
  const block = [0, { kind: "block", batch: a }] as const;
  const proof = {
    kind: "decided",
    seq: 1,
    batch: a,
    fast: null,
    slow: certified("slow", vote),
    finals: certified("finals", final),
  };

  it("executes on the fast path", () => {
    const { hosted } = running(table, (replica) => ({ advance: () => replica.tell(vote) }));
    hosted.hear(block, [0, vote], [1, vote]);
    expect(hosted.executed).to.equal(0);
    hosted.hear([2, vote]);
    expect(hosted.executed).to.equal(1);
  });

  it("executes with several certificates only if they agree in their common fields", () => {
    const { hosted } = running(table);
    hosted.hear(block, ...fromThree(vote), ...fromThree({ ...final, view: 1 }));
    expect(hosted.executed).to.equal(0);
    hosted.hear(...fromThree(final));
    expect(hosted.executed).to.equal(1);
  });

  it("also compares the later certificates of a path with each other", () => {
    const row = { view: "number", side: "number" };
    const { hosted } = running({
      messages: { ...table.messages, final: row, seal: row },
      certificates: {
        slow: table.certificates.slow,
        finals: { of: "final", same: ["view", "side"] },
        seals: { of: "seal", same: ["view", "side"] },
      },
      decides: [["slow", "finals", "seals"]],
    });
    hosted.hear(block, ...fromThree(vote), ...fromThree({ ...final, side: 0 }), ...fromThree({ kind: "seal", view: 0, side: 1 }));
    expect(hosted.executed).to.equal(0);
    hosted.hear(...fromThree({ ...final, side: 1 }));
    expect(hosted.executed).to.equal(1);
  });

  it("executes nothing for null", () => {
    const { hosted } = running(table);
    hosted.hear(...fromThree({ ...vote, digest: null }), ...fromThree(final));
    expect(hosted.executed).to.equal(0);
  });

  it("fetches the batch", () => {
    const { hosted } = running(table);
    hosted.hear(...fromThree(vote), ...fromThree(final));
    expect(hosted.machine.said("fetch-batch")).to.deep.equal([{ kind: "fetch-batch", digest: a.digest }]);
    hosted.fetched(1, a.bytes);
    expect(hosted.executed).to.equal(1);
  });

  it("still has the batch of its vote after a restart", () => {
    const { hosted, restarted } = running(table, (replica) => ({
      onMessage: ({ kind }) => kind === "block" && replica.tell(vote),
    }));
    hosted.hear(block);
    const again = restarted();
    again.hear(...fromThree(vote));
    expect(again.executed).to.equal(1);
  });

  it("convinces a late replica", () => {
    const [{ hosted }, { hosted: late }] = [running(table), running(table)];
    hosted.hear(block, ...fromThree(vote), ...fromThree(final));
    expect(proofsOf(hosted).map(({ kind, seq }) => [kind, seq])).to.deep.equal([["decided", 1]]);
    late.hear([0, proof]);
    expect(late.executed).to.equal(1);
  });

  const lies = {
    "another batch": { batch: b },
    "another number": { seq: 2 },
    "half of a path": { finals: null },
    "certificates of different views": { finals: certified("finals", { ...final, view: 1 }) },
    "no certificate": { slow: null, finals: null },
  };
  for (const [name, lie] of Object.entries(lies))
    it(`refuses a proof with ${name}`, () => {
      const { hosted } = running(table);
      hosted.hear([0, { ...proof, ...lie }]);
      expect([hosted.executed, reasonsIn(hosted.machine.effects)]).to.deep.equal([0, ["refused"]]);
    });

  it("shows its rules none of the added messages", () => {
    const kinds: string[] = [];
    const { hosted, seen } = running(table, () => ({ onMessage: ({ kind }) => kinds.push(kind) }));
    hosted.hear([0, vote], [0, proof], [1, proof]);
    expect([kinds, [...seen.replica.heard({ seq: 1 })]]).to.deep.equal([["vote"], [[0, vote]]]);
  });

  it("must not call execute", () => {
    expect(() => running(table).seen.replica.execute(a)).to.throw('execute() is for files without "decides"');
  });
});

describe("A file with a chain", () => {
  const about = { seq: "number", view: "number", digest: "digest", id: "digest" };
  const chainOf = (decides: unknown) => {
    const { hosted, seen } = running({
      messages: { block: { ...about, parent: "digest | null", batch: "batch" }, vote: { signed: about, counts: "first" } },
      certificates: { qc: { of: "vote", same: Object.keys(about) } },
      decides: [decides],
      chain: { of: "block", header: ["seq", "view", "digest", "parent"] },
    });
    const after = (parent: Header | null, view: number, batch: typeof a) => {
      const fields = { seq: (parent?.["seq"] ?? 0) + 1, view, digest: batch.digest, parent: parent?.id ?? null };
      return { ...fields, id: seen.replica.idOf(fields) };
    };
    const first = after(null, 1, a);
    const second = after(first, 2, b);
    const third = after(second, 4, c);
    const show = (header: Header, batch: typeof a) => hosted.hear([0, { kind: "block", ...header, batch }]);
    return { hosted, seen, show, after, first, second, third };
  };
  const voteFor = ({ seq, view, digest, id }: Header) => ({ kind: "vote", seq, view, digest, id });
  const twoChain = {
    by: "qc",
    ancestor: 1,
    when: (_: unknown, child: Header, parent: Header) => child["view"] === parent["view"] + 1,
  };

  it("fetches the ancestors of a decided block, and executes them first", () => {
    const { hosted, show, first, second, seen } = chainOf("qc");
    show(second, b);
    expect(hosted.hear(...fromThree(voteFor(second)))).to.deep.equal([{ kind: "want-blocks", ids: [first.id] }]);
    hosted.hear([1, { kind: "blocks", headers: [first] }]);
    hosted.fetched(1, a.bytes);
    expect([hosted.executed, seen.replica.decision?.["id"]]).to.deep.equal([2, second.id]);
    expect(proofsOf(hosted).map(({ headers }) => headers.length)).to.deep.equal([2, 1]);
  });

  it("hands out the headers that it has", () => {
    const { hosted, show, first, second } = chainOf("qc");
    show(first, a);
    const answer = hosted.hear([1, { kind: "want-blocks", ids: [first.id, second.id] }]);
    expect(answer).to.deep.equal([{ kind: "blocks", headers: [first] }]);
  });

  it("refuses a block or header whose id or batch is not its own", () => {
    const { hosted, show, first } = chainOf("qc");
    show({ ...first, view: 9 }, a);
    show(first, b);
    hosted.hear([1, { kind: "blocks", headers: [{ ...first, digest: b.digest }] }]);
    expect(reasonsIn(hosted.machine.effects)).to.deep.equal(["refused", "refused", "refused"]);
  });

  it("decides an ancestor only when its rule says so", () => {
    const { hosted, show, first, second, third } = chainOf(twoChain);
    for (const [header, batch] of [
      [first, a],
      [second, b],
      [third, c],
    ] as const)
      show(header, batch);
    hosted.hear(...fromThree(voteFor(first)), ...fromThree(voteFor(third)));
    expect(hosted.executed).to.equal(0);
    hosted.hear(...fromThree(voteFor(second)));
    expect(hosted.executed).to.equal(1);
  });

  it("believes a proof only if its headers lead from the batch to a certificate that decides it", () => {
    const { hosted, after, first, second, third } = chainOf(twoChain);
    const decided = (batch: typeof a, ...headers: Header[]) => ({
      kind: "decided",
      seq: 1,
      batch,
      qc: certified("qc", voteFor(headers.at(-1) as Header)),
      headers,
    });
    const rival = after(null, 1, b);
    const lies = [
      decided(a, first),
      decided(b, rival, second),
      decided(b, { ...rival, id: first.id }, second),
      decided(a, first, second, third),
      { ...decided(a, first, second), headers: [] },
    ];
    for (const lie of lies) hosted.hear([0, lie]);
    expect([hosted.executed, reasonsIn(hosted.machine.effects)]).to.deep.equal([0, lies.map(() => "refused")]);
    hosted.hear([0, decided(a, first, second)]);
    expect(hosted.executed).to.equal(1);
  });

  it("counts one first vote in a view, whatever its number", () => {
    const { hosted, seen, first } = chainOf("qc");
    hosted.hear([0, voteFor(first)], [0, { ...voteFor(first), seq: 2 }]);
    expect(seen.replica.heard({ kind: "vote", view: 1 }).get(0)).to.deep.equal(voteFor(first));
  });

  it("lists the batches that are not executed, up to a block", () => {
    const { seen, show, first, second } = chainOf("qc");
    show(second, b);
    expect(() => seen.replica.batchesUpTo({ id: second.id })).to.throw('needs the "id" and the "seq"');
    expect(seen.replica.batchesUpTo(second)).to.equal(null);
    show(first, a);
    expect(seen.replica.batchesUpTo(second)?.map(({ digest }) => digest)).to.deep.equal([a.digest, b.digest]);
  });
});

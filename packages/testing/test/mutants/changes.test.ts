import { runInNewContext } from "node:vm";
import { expect } from "chai";
import { recipesFor } from "../../src/mutants/changes/recipes.ts";
import { edited, type Mutant } from "../../src/mutants/mutant.ts";

const read = (source: string, hasStakes = false) => recipesFor(source, { isTypeScript: true, hasStakes });
const mutantsOf = (source: string) => read(source).recipes.map(({ mutant }) => mutant);
const copiesOf = (source: string, hasStakes = false) => read(source, hasStakes).recipes.map(({ edit }) => edited(source, edit));

const CASES: Readonly<Record<Mutant["kind"], Readonly<Record<string, readonly string[]>>>> = {
  check: {
    'return { vote: { signed: ballot, counts: "first" } };': [`a sender's later messages "vote" count, too`],
    'return { decides: ["fast", ["polka", "final"]] };': ['["polka"] decides without "final"'],
    'return { decides: [{ by: "qc", when: (qc, b) => qc.view === b.view }] };': ["qc.view === b.view → true"],
    "return { justifies: (m) => m.qc.view === m.view };": ["m.qc.view === m.view → true"],
    "return a === b && c < d;": ["a === b → true", "c < d → true"],
    "if (a >= b || hasVoted(v)) return; vote();": ["a >= b → false", "hasVoted(v) → false"],
    "if (a > b || c === d) vote();": ["a > b || c === d → true"],
    "if (!(a > b && c === d)) { console.log(a); return false; }": ["a > b → true", "c === d → true"],
    "if (my.vote !== null) return; my.vote = vote;": ["my.vote !== null → false"],
    "if (block === undefined || !qc) return; vote(block, qc);": [],
    'if (message.kind === "vote" && replica.waited("x", 1)) vote();': [],
    "return batch || replica.nothing;": [],
    "for (let i = 0; i < n && i < m; i++) blocks.find((each) => each.id === id);": [],
    "blocks.findLast((each) => each.view === view + 1);": ["each.view === view + 1 → true"],
    "const holds = (a) => a.x > 0 && a.y > 0; return { invariants: { holds, other: (a) => a.x > 1 } };": [],
    "const holds = (a) => a.x > 0 && a.y > 0; return { invariants: { all: (list) => list.every(holds) } };": [],
    "if (a > b) { complain(); return; } vote();": ["a > b → true", "a > b → false"],
    "for (const each of all) if (each > b) return complain(); vote();": ["each > b → true", "each > b → false"],
    "if (a > b) vote(null); else vote(digest);": ["a > b → false"],
    "if (votes.size < quorum) return ask(); decide();": ["votes.size < quorum → false"],
    "if (a > b) { if (c > d) return; } if (e > f) return; vote();": ["a > b → false", "e > f → false"],
    "let ok = true; if (a > b) ok = false; if (ok) vote();": ["a > b → true", "a > b → false", "ok → true"],
    'const why = () => { if (a > b) return "late"; }; return { accepts: () => !why() };': ["!why() → true"],
    "return { accepts: (m) => (m.qc ? proves(m.qc) : m.view === 0) };": [
      "m.qc → false",
      "proves(m.qc) → true",
      "m.view === 0 → true",
    ],
    "const reaches = (a) => a === b || reaches(a.parent); if (reaches(c)) vote();": ["reaches(c) → true"],
    "propose(my.locked ?? replica.take(), qc?.view ?? 0);": ["my.locked → null"],
    "const m = heard().get(0); propose(m.batch ? m.batch : take());": ["m.batch → false"],
    "const m = heard().get(0); if (m) return propose(m.batch); const b = take(); propose(b);": ["m → false"],
    "let batch = take(); if (my.lock !== null) batch = my.lock; propose(batch);": ["my.lock !== null → false"],
    "let batch = my.lock; batch ??= take(); propose(batch);": ["??= → = in batch ??= take()"],
    "my.vote ||= digest; lists[a] ??= []; counts[a] ??= 0; isLate ||= isOld;": ["||= → = in my.vote ||= digest"],
    "return (process) => { if (a > b) process.commit(); };": ["a > b → true"],
    "const console = replica; if (a > b) console.commit();": ["a > b → true"],
    "if (a > b) { process.stdout.write(a); return; } vote();": ["a > b → false"],
    "const vote = () => tell(m); if (a > b) { const r = vote(); }": ["a > b → true"],
    "const vote = () => { my.vote = a; }; if (a > b) return; let r; r = vote();": ["a > b → false"],
    "if (a > b) console.log(replica.execute(batch));": ["a > b → true"],
    "const name = () => { let n = a; n += b; return n; }; if (a > b) { const why = name(); return; } vote();": ["a > b → false"],
  },
  threshold: {
    'return { decides: [{ by: "qc", ancestor: 2 }] };': ["a decision needs one block less, of any view"],
    "return votes.size / replicas > 2 / 3;": ["votes.size → (votes.size + 1) in votes.size / replicas > 2 / 3"],
    "const missing = quorum - votes.size; return missing <= 0;": ["votes.size → (votes.size + 1) in missing <= 0"],
    "const tally = { yes: 0 }; tally[vote]++; return tally.yes > faults;": ["faults → faults - 1 in tally.yes > faults"],
    "class A { constructor(private q) {} has(n) { return n >= this.q; } } new A(quorum);": ["this.q → this.q - 1 in n >= this.q"],
    "return votes.size >= replica.quorum;": ["replica.quorum → replica.quorum - 1 in votes.size >= replica.quorum"],
    "const { faults: f } = replica; const M = 2 * f + 1; return M <= votes;": ["M → M - 1 in M <= votes"],
    "return 3 * votes > 2 * replicas;": ["2 * replicas → 2 * replicas - 3 in 3 * votes > 2 * replicas"],
    "return from === view % replicas && round < last + replicas;": [],
    'return { qc: { of: "vote", same }, tip: { of: "header", same, votes: () => 1 } };': [
      "the certificate qc needs one vote less",
    ],
  },
  memory: {
    "const first = () => ({ a: 0 }) as A; replica.remember<M>({ ...first(), b });": [
      "a is forgotten at a restart",
      "b is forgotten at a restart",
    ],
  },
  message: {
    "const unused = (m) => replica.tell(m);": [],
    'return { qc: { of: "vote", forward: true }, tc: { of: "nil", keep: true } };': ["the certificate qc is not forwarded"],
    'return { vote: { signed: ballot, resend: 2 }, nil: { signed: ballot, counts: "each" } };': [
      'earlier messages "vote" are not resent',
    ],
    'const say = replica.tell; say({ kind: "vote" });': ['"vote" is not sent'],
    'function send(m) { my.last = m; replica.tell(m); } send({ kind: "a" }); send({ kind: "b" });': [
      '"a" is not sent',
      '"b" is not sent',
    ],
    'const send = (m) => replica.tell(m); send(x); tell({ kind: "vote" }, 1);': [
      "replica.tell(m) sends nothing",
      '"vote" is not sent',
    ],
  },
};

describe("the weakened copies", () => {
  for (const [kind, cases] of Object.entries(CASES))
    for (const [code, changes] of Object.entries(cases))
      it(`of the kind ${kind} are right for: ${code}`, () => {
        const mutants = mutantsOf(`function rule() { ${code} }`).filter((mutant) => mutant.kind === kind);
        expect(mutants.map(({ change }) => change)).to.deep.equal(changes);
      });

  it("keep all lines, and all words apart", () => {
    expect(copiesOf("function f() { return!isLate(\r\n1) }")).to.deep.equal(["function f() { return true\r\n }"]);
  });

  it("keep statements apart in code without semicolons", () => {
    for (const before of ["const a = n", "if (n)", "if (!n) {} else", "switch (n) { default: n"]) {
      const source = `${before}\nn / replicas > 1 / 2 && go()\n${before.startsWith("switch") ? "}" : ""}`;
      const copy = copiesOf(source).find((each) => each.includes("+ 1")) ?? "";
      expect(runInNewContext(copy, { n: 2, replicas: 4, go: () => "gone" }), copy).to.equal("gone");
      expect(copy.includes(";"), copy).to.equal(!before.startsWith("if"));
    }
  });

  it("have ids that differ, and that outlast other lines and formats", () => {
    const idsOf = (source: string) => mutantsOf(source).map(({ id }) => id);
    const ids = idsOf("function f() { if (a < b) x(); if (a < b) y(); }");
    expect(new Set(ids).size).to.equal(2);
    expect(idsOf("if (a < b) z();\nfunction f() {\r\n if (a<b) x();\r\n if (a<b) y(); }").slice(1)).to.deep.equal(ids);
  });

  it("are skipped by a comment on their line or above it, which can name some of them", () => {
    const line = "if (a < b && c < d) x();";
    const reasonsIn = (source: string) => read(source).recipes.map(({ skipped }) => skipped);
    expect(reasonsIn(`${line} // bft-mutants skip: speed\n${line}`)).to.deep.equal(["speed", "speed", null, null]);
    expect(reasonsIn(`  // bft-mutants skip ${mutantsOf(line)[1]?.id}: twice\r\n${line}`)).to.deep.equal([null, "twice"]);
  });

  it("need fewer votes for a certificate, also with stakes", () => {
    const ruleOf = (fields: string, hasStakes: boolean) =>
      runInNewContext(copiesOf(`({ of: "v", same: [], ${fields} })`, hasStakes).join());
    expect(ruleOf("fewer: 1", false).fewer).to.equal(2);
    expect(ruleOf("", true).votes({ faults: 5 })).to.equal(6);
    expect(ruleOf("votes: ({ faults }) => faults + 1", true).votes({ faults: 5 })).to.equal(5);
  });

  it("forget one field at a start, and keep it afterwards", () => {
    function seenBy(code: string): readonly string[] {
      return copiesOf(`${code}; const first = [my().a, my().b]; my().a = 9; [...first, my().a].join()`).map((copy) => {
        const disk = { a: 5, b: 6 };
        return runInNewContext(copy, { replica: { remember: () => disk, rememberEach: () => () => disk } });
      });
    }
    expect(seenBy("const all = replica.remember({ a: 0, b: 1 }), my = () => all")).to.deep.equal(["0,6,9", "5,1,9"]);
    expect(seenBy("const log = replica.rememberEach({ a: 0, b: 1 }), my = () => log(7)")).to.deep.equal(["0,6,9", "5,1,9"]);
  });

  it("keep all lines of a certificate with its own size", () => {
    expect(copiesOf('({ of: "v", same,\nvotes })', true).join().split("\n")).to.have.length(2);
  });

  for (const [code, gap] of Object.entries({
    "if (votes.size >= imported.limit) vote();": "what might be a threshold in line 1: votes.size >= imported.limit",
    "if (list.length >= imported.limit) vote();": "what might be a threshold in line 1: list.length >= imported.limit",
    "if (list.length > peers.length / 2) vote();": "what might be a threshold in line 1: list.length > peers.length / 2",
    "adopt(all.sort((a, b) => b.view - a.view)[0]);": "the order that sort gives in line 1",
    "my.view = Math.max(my.view, view);": "the value that max chooses in line 1",
    "const { min } = Math; enter(min(...views));": "the value that min chooses in line 1",
    "if (a > b) { const r = imported(); }": "a condition without a known effect in line 1: a > b",
    "use(a > b ? undefined : null);": "a condition without a known effect in line 1: a > b",
    "enter(views[faults]);": "what might be a threshold in line 1: views[faults]",
    'limits.set("q", replica.quorum);': 'what might be a threshold in line 1: limits.set("q", replica.quorum)',
    "let left = quorum; left--; if (left <= 0) vote();": "what might be a threshold in line 1: left <= 0",
    'switch (my.step) { case "a": vote(); }': "the choice of a case in line 1",
    "outbox.forEach(replica.tell);": "the messages that line 1 sends without a call of tell",
    "({ messages, certificates: imported });": "each single certificate that line 1 doesn't list",
  }))
    it(`name what they can't follow in: ${code}`, () => {
      expect(read(code).notChanged).to.deep.equal([gap]);
    });

  it("don't name a timer, a fixed bound, an index or a test for an empty list", () => {
    const code = 'let i; waited("t", Math.max(a, b)); go(Math.max(1, a), i + 1 < path.length && path[i + 1], path.length > 0);';
    expect(read(code).notChanged).to.deep.equal([]);
  });

  it("name the memory that the file doesn't show", () => {
    expect(read("\nreplica.remember({ ...imported })").notChanged).to.deep.equal([
      "the remembered fields that line 2 doesn't list",
    ]);
  });
});

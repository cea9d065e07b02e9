import { getOrCreate } from "@bft/core";
import { planOf, STAGES } from "@bft/grader";
import { type Finding, type ProgramOptions, programSearchFor } from "@bft/search";
import { judge, type Program } from "@bft/sim/program";
import { expect } from "chai";
import { protocolOf } from "../../sim/test/program/support.ts";

const FORGOTTEN = [
  "saves no proposal",
  "saves no vote",
  "saves no vote after view 0",
  "saves no view change",
  "saves last",
] as const;

type Mistake =
  (typeof FORGOTTEN)[number] | "none" | "oldest lock" | "keeps an old lock" | "mixes views" | "f + 2 commits" | "saves no lock";
type Lock = Readonly<{ view: number; request: { readonly sig: string } }>;
type Body = Lock & Readonly<{ type: string; lock: Lock | null }>;

/** Agrees on a single request. It believes every claim, so it is safe only against liars that merely run twice. */
function singleRequest(mistake: Mistake): Program {
  let state = { view: 0, voted: -1, lock: null as Lock | null };
  let [id, n, f, isDone] = [0, 0, 0, false];
  let own: Lock["request"] | undefined;
  let actions: object[] = [];
  const heard = new Map<string, Map<number, Body>>();
  const send = (type: string, more: object) =>
    actions.push({ do: "send", to: "all", body: { type, view: state.view, seq: 1, ...more } });

  function read(from: number, body: Body): void {
    const { type, view, request } = body;
    if (view !== state.view) return;
    const key = `${type} ${mistake === "mixes views" && type === "commit" ? "" : view} ${request?.sig}`;
    const alike = getOrCreate(heard, key, () => new Map<number, Body>());
    if (alike.has(from)) return;
    const needed = mistake === "f + 2 commits" && type === "commit" ? f + 2 : n - f;
    if (alike.set(from, body).size === needed) onQuorum(body, [...alike.values()]);
    if (type !== "propose" || from !== view % n || state.voted === view || !request) return;
    state.voted = view;
    send("prepare", { request });
  }

  function onQuorum({ type, view, request }: Body, quorum: readonly Body[]): void {
    if (type === "prepare") {
      if (mistake !== "keeps an old lock" || state.lock?.request.sig !== request.sig) state.lock = { view, request };
      send("commit", { request });
    } else if (type === "commit" && !isDone) {
      isDone = true;
      actions.push({ do: "execute", request });
    } else if (type === "change" && view % n === id) {
      const locks = quorum.flatMap(({ lock }) => lock ?? []).sort((a, b) => a.view - b.view);
      send("propose", { request: locks.at(mistake === "oldest lock" ? 0 : -1)?.request ?? own });
    }
  }

  function ask(text: string): string {
    const line = JSON.parse(text);
    actions = ["init", "timer"].includes(line.type) ? [{ do: "timer", name: "view", ms: 1_000 }] : [];
    if (line.type === "init")
      [id, n, f, isDone, state] = [line.id, line.n, line.f, line.executed.length > 0, line.saved ?? state];
    if (line.type === "message") read(line.from, line.body);
    if (line.type === "request") onRequest(line);
    if (line.type === "timer") onTimeout();
    const save = { do: "save", state: { ...state, ...unsaved() } };
    return JSON.stringify(mistake === "saves last" ? [...actions, save] : [save, ...actions]);
  }

  function unsaved(): Partial<typeof state> {
    if (mistake === "saves no lock") return { lock: null };
    if (mistake === "saves no view change") return { view: Math.max(0, state.voted) };
    if (mistake === "saves no vote after view 0") return { voted: Math.min(0, state.voted) };
    return mistake === (state.view % n === id ? "saves no proposal" : "saves no vote") ? { voted: -1 } : {};
  }

  function onRequest(request: Lock["request"]): void {
    own ??= request;
    if (id === 0 && state.view === 0 && state.voted < 0) send("propose", { request });
  }

  function onTimeout(): void {
    if (isDone) return;
    state.view += 1;
    send("change", { lock: state.lock });
  }

  return { ask, end() {} };
}

function harmIn(mistake: Mistake, runs: number, options: Partial<ProgramOptions> = {}, f = 1) {
  const program = protocolOf(mistake, () => singleRequest(mistake));
  const pins = { f, without: ["liveness", "equivocation"] };
  const search = programSearchFor(program, pins, { seed: 1, lockstep: 1, splits: 0, lies: 0, restarts: 0, ...options });
  let found: Finding | null = null;
  while (found === null && search.target.runs < runs) found = search.next();
  expect(search.unconfirmed).to.equal(0);
  expect(search.target.counts.program.heights).to.be.above(search.target.runs / 2);
  return found?.violation.checker ?? null;
}

describe("the search in lockstep", () => {
  for (const mistake of ["oldest lock", "keeps an old lock", "mixes views"] as const)
    it(`finds the fork of a program with the mistake "${mistake}"`, () => {
      expect(harmIn(mistake, 140)).to.equal("agreement");
    });

  it("finds a quorum that is too small only for seven replicas", () => {
    expect(harmIn("f + 2 commits", 10, {}, 2)).to.equal("agreement");
  });

  it("finds a lock that a restart loses", () => {
    expect(harmIn("saves no lock", 40, { restarts: 0.6 })).to.equal("agreement");
  });

  it("says that it has reused values only if a liar has", () => {
    const usedWith = (lies: number) => {
      const program = protocolOf("none", () => singleRequest("none"));
      const search = programSearchFor(program, { without: ["liveness"] }, { seed: 1, lockstep: 1, lies, restarts: 0 });
      while (search.target.runs < 30) search.next();
      return [...search.used];
    };
    expect(usedWith(1)).to.include("reused-values");
    expect(usedWith(0)).to.have.members(["liars", "more-requests"]);
  });

  it("finds that a program believes claims, but only if liars change their messages", () => {
    expect(harmIn("none", 30, { restarts: 0.3 })).to.equal(null);
    expect(harmIn("none", 40, { lies: 0.9 })).to.equal("agreement");
  });
});

describe("the grader's restarts just after a promise", () => {
  const test = STAGES[6]?.tests[2] ?? expect.fail("there is no test 7.3");

  function firstHarmIn(mistake: Mistake): string | null {
    const program = protocolOf(mistake, () => singleRequest(mistake));
    for (const [world, { search }] of test.worlds.entries()) {
      if (search?.splits !== 1) continue;
      const { failure } = judge(planOf(program, test, world, 1), test);
      if (failure !== null) return failure.checker;
    }
    return null;
  }

  for (const mistake of FORGOTTEN)
    it(`end in a fork if a program ${mistake}`, () => {
      expect(firstHarmIn(mistake)).to.equal("agreement");
    });

  it("end in no fork if it saves each promise first", () => {
    expect(firstHarmIn("none")).to.equal(null);
  });
});

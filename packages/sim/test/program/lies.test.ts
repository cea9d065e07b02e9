import { judge, type Program } from "@bft/sim/program";
import { expect } from "chai";
import { ask, at } from "../../src/plan/actions.ts";
import type { Action } from "../../src/plan/plan.ts";
import { withoutRequestsOf } from "../../src/program/json.ts";
import { worldOf } from "../../src/program-runs/worlds.ts";
import { protocolOf } from "./support.ts";

type Body = Readonly<{ type?: string; view?: number; shown?: readonly Read[] }>;
type Read = Readonly<{ type: string; id: number; from: number; body: Body; valid?: boolean }>;

const LIAR = 1;
const LATER_VOTE = at(60, ask(1, "set a 2"));

/** Returns what the replicas read from a liar. Each one votes, shows the first vote of another one, and then shows what all have shown. */
function heardFrom(behaviour: string, asks: readonly Action[] = []): readonly (Body & { readonly by: number })[] {
  const heard: (Body & { readonly by: number })[] = [];
  const start = (): Program => {
    let [self, votes, hasAsked] = [0, 0, false];
    const shown: Read[] = [];
    const answerTo = (line: Read): Body | null => {
      if (line.type === "init") self = line.id;
      if (line.type === "request") return { type: "vote", view: votes++ };
      if (line.type !== "message") return null;
      if (line.from === LIAR && self !== LIAR) heard.push({ ...line.body, by: self });
      if (line.body?.type === "ask" && shown.push(line) === 4) return { type: "begin", shown };
      if (line.body?.type !== "vote" || line.from === self || hasAsked) return null;
      hasAsked = true;
      return { type: "ask", view: 2, shown: [line] };
    };
    const answer = (text: string) => {
      const body = answerTo(JSON.parse(text));
      return JSON.stringify(body === null ? [] : [{ do: "send", to: "all", body }]);
    };
    return { ask: answer, end() {} };
  };
  const protocol = protocolOf(`told by ${behaviour}`, start);
  const trouble = {
    happens: [...at(5, ask(0, "set a 1")), ...asks],
    endsAt: 100,
    core: [],
    liars: [{ replica: LIAR, behaviour }],
  };
  expect(judge(worldOf(protocol.core.name, 1, trouble), {}).wasLiedTo).to.equal(true);
  return heard;
}

describe("a liar that runs a user's program", () => {
  const asksOf = (behaviour: string) => heardFrom(behaviour).filter(({ type }) => type === "ask");

  it("ambitious: asks for a later view that it leads", () => {
    expect(asksOf("ambitious").map(({ view }) => view)).to.eql([5, 5, 5]);
  });

  it("halfway: asks for a view that is no whole number", () => {
    expect(asksOf("halfway").map(({ view }) => view)).to.eql([1.5, 1.5, 1.5]);
  });

  it("confide: shows its proofs only to some, and does not vote", () => {
    const heard = heardFrom("confide");
    expect(heard.filter(({ type, shown }) => type === "ask" && shown?.length === 1).map(({ by }) => by)).to.have.members([0, 2]);
    expect(heard.map(({ type }) => type)).not.to.include("vote");
  });

  it("courier: passes on a vote in the name of each replica, and only its own is genuine", () => {
    const lines = heardFrom("courier", LATER_VOTE).flatMap(({ by, type, shown }) =>
      by === 0 && type === "ask" ? (shown ?? []) : [],
    );
    const passedOn = lines.filter(({ body }) => body.view === 1).map(({ from, valid }) => [from, valid]);
    expect(passedOn).to.eql([0, 1, 2, 3].map((from) => [from, from === LIAR]));
  });

  it("juggler: shows the genuine votes of the others in place of their proofs", () => {
    const begin = heardFrom("juggler").find(({ type }) => type === "begin");
    const others = begin?.shown?.filter(({ from }) => from !== LIAR);
    expect(others?.map(({ body, valid }) => [body.type, valid])).to.eql(Array(3).fill(["vote", true]));
  });

  it("nonsense: puts a text where a number should be", () => {
    expect(heardFrom("nonsense").map((body) => body.view)).to.include("%");
  });

  it("latecomer: shows a proof of its own after those of the others", () => {
    const begin = heardFrom("latecomer").find(({ type }) => type === "begin");
    expect(begin?.shown?.map(({ from }) => from === LIAR)).to.eql([false, false, false, true]);
  });
});

describe("a liar, whatever the style of the program", () => {
  it("stubborn: hears a claim and its proof as the program itself says that it knows nothing", () => {
    const heard: unknown[] = [];
    const start = (): Program => {
      let [self, lock]: [number, object | null] = [0, null];
      const answer = (line: Read & { body: { lock?: unknown } }): readonly object[] => {
        if (line.type === "init") self = line.id;
        if (line.type === "request")
          return [
            { do: "timer", name: "patience", ms: 50 },
            { do: "send", to: 0, body: { type: "vote" } },
          ];
        if (line.type === "timer") return [{ do: "send", to: LIAR, body: { type: "ask", view: 1, lock } }];
        if (line.body?.type === "vote") lock = { view: 0, votes: [line] };
        if (line.body?.type === "ask" && line.from === 0 && self === LIAR) heard.push(line.body.lock);
        return [];
      };
      return { ask: (text) => JSON.stringify(answer(JSON.parse(text))), end() {} };
    };
    const protocol = protocolOf("claims beside proofs", start);
    const trouble = {
      happens: at(5, ask(0, "set a 1")),
      endsAt: 100,
      core: [],
      liars: [{ replica: LIAR, behaviour: "stubborn" }],
    };
    judge(worldOf(protocol.core.name, 1, trouble), {});
    // First the liar's honest program hears it, and then the one that speaks for the liar.
    expect(heard).to.have.length(2);
    expect(heard[0]).to.include({ view: 0 });
    expect(heard[1]).to.equal(null);
  });

  it("deaf: doesn't hear a client through others, in lists, tables or messages of their own", () => {
    const [mine, other] = ["c1", "c0"].map((from) => ({ type: "request", from, sig: from }));
    const without = (body: unknown) => withoutRequestsOf("c1", body as never);
    expect(without({ type: "hello", lock: null, waiting: [mine, other] })).to.eql({
      type: "hello",
      lock: null,
      waiting: [other],
    });
    expect(without({ type: "hello", waiting: { a: mine, b: other } })).to.eql({ type: "hello", waiting: { b: other } });
    expect(without({ type: "forward", request: mine })).to.equal(null);
  });
});

import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { Board, type BoardPicture } from "@bft/counterexamples/board";
import { expect } from "chai";
import { addDbft, cellOf, clickOn } from "./support.ts";

const DBFT = addDbft();

const table = {
  messages: {
    propose: { view: "number", seq: "number", digest: "digest", batch: "batch" },
    vote: { view: "number", seq: "number", digest: "digest | null" },
    commit: { view: "number", seq: "number", digest: "digest" },
  },
  certificates: { votes: { of: "vote", same: ["view", "seq", "digest"] } },
} as const;

/** A protocol in which nobody ever decides. */
function addVoting(file: string, start: CustomProtocol["start"]): void {
  const voting: CustomProtocol = {
    title: file,
    tolerates: "lies",
    clientsAsk: "all",
    phases: ["propose", "vote", "commit"],
    ...table,
    start,
  };
  addProtocol(file, voting);
}

addVoting("./two-votes.ts", (replica) => {
  const my = replica.remember({ hasVoted: false });
  return {
    advance() {
      const batch = my.hasVoted ? null : replica.take();
      if (batch === null) return;
      my.hasVoted = true;
      for (const digest of [batch.digest, null]) replica.tell({ kind: "vote", view: 0, seq: 1, digest });
    },
  };
});

for (const [file, step] of [
  ["./endless-views.ts", 1],
  ["./same-vote.ts", 0],
] as const)
  addVoting(file, (replica) => {
    const my = replica.remember({ view: 0, isOdd: false });
    return {
      advance() {
        if (replica.waited("view", replica.timeout, `${my.isOdd}`)) {
          replica.tell({ kind: "vote", view: my.view, seq: 1, digest: null });
          Object.assign(my, { view: my.view + step, isOdd: !my.isOdd });
        }
        Object.assign(replica, { view: my.view, leader: my.view % replica.replicas });
      },
    };
  });

/** Only the speaker decides in view 0, and the next view knows only of the second request. */
function forkAt(speaker: number, before: readonly string[], [first, second]: readonly [string, string]): string {
  const [next, one, two] = [(speaker + 3) % 4, (speaker + 1) % 4, (speaker + 2) % 4];
  const others = [next, one, two].join(", ");
  const script = [
    `lose every prepare-request of view 0 from ${speaker} to ${next}`,
    `lose every prepare-response of view 0 from ${speaker} to ${others}`,
    `lose every block from ${speaker} to ${others}`,
    `lose every request from ${speaker} to ${others}`,
    `cut client 0 off from ${others}`,
    `cut client 1 off from ${speaker}`,
    `client 0 submits "${first}"`,
    `client 1 submits "${second}"`,
  ];
  const head = [
    `protocol: ${DBFT}`,
    "without: finality, decisions, agreements",
    "client retry: 1000 ms",
    "status interval: 60000 ms",
    "script:",
  ];
  return [...head, ...before, ...script.map((line) => `200000 ms  ${line}`), "214000 ms  end of faults; none must finish"].join(
    "\n",
  );
}

const FIRST_REQUEST = '0 ms  client 2 submits "set y first"';
const outlineOf = ({ views }: BoardPicture) =>
  views.map(({ label, leader, rows }) => [label, leader, rows.map(({ label }) => label)]);

describe("a finding on the board", () => {
  it("has all rows of a later number, and a click there leaves the earlier numbers alone", () => {
    const board = new Board(forkAt(2, [FIRST_REQUEST], ["set x a", "set x b"]));
    const { picture } = board.play([]);
    expect(picture.verdict.text).to.match(/^A fork at height 2: replica 2 executes a, but replica \d executes b\.$/);
    expect(outlineOf(picture)).to.deep.equal([
      ["view 0", 2, ["prepare-request", "prepare-response", "executes"]],
      ["view 1", 1, ["change-view", "prepare-request", "prepare-response", "executes"]],
    ]);
    const changed = board.play([clickOn(picture, "prepare-response", 3, 2)]);
    expect(changed.picture.verdict.text).to.equal("Replicas 0 to 3 execute b at height 2.");
    expect(changed.transcript()).to.match(/^ +2\d{5} ms {2}lose every prepare-response of view 0 from 3 to 2$/m);
  });

  it("names the views of the epoch that a lost disk has begun", () => {
    const board = new Board(forkAt(0, [FIRST_REQUEST, "100 ms  wipe 3", "200 ms  restart 3"], ["set x a", "set x b"]));
    const { picture } = board.play([]);
    expect(picture.verdict.text).to.match(/^A fork at height 3: /);
    expect(picture.views.map(({ label }) => label)).to.deep.equal(["view 1:0", "view 1:1"]);
  });

  it("gives batches the letters of the story, and lists only those of its number", () => {
    const long = (name: string) => `set ${name}-has-a-long-key ${name}`;
    const position = new Board(forkAt(1, [], [long("x"), long("y")])).play([]);
    expect(position.report()?.batches).to.deep.equal(["A", "B"]);
    expect(position.picture.batches.map(({ name, operations }) => [name, operations])).to.deep.equal([
      ["A", long("x")],
      ["B", long("y")],
    ]);
    const later = new Board(forkAt(2, [FIRST_REQUEST], ["set x a", "set x b"])).play([]).picture;
    expect(later.batches.map(({ name }) => name)).to.deep.equal(["a", "b"]);
  });

  it("says in the headline of a fork what a letter of its own stands for", () => {
    const { verdict } = new Board(forkAt(1, [], ["get x", "del y"])).play([]).picture;
    expect(verdict.text).to.match(/^A fork: replica 1 executes C \("get x"\), but replica \d executes D \("del y"\)\.$/);
    expect(verdict.isDrawn).to.equal(true);
  });

  describe("that is a stall", () => {
    const stallOf = (file: string) =>
      `protocol: ${file}\nscript:\n0 ms  client 0 submits "set x a"\n50 ms  end of faults; clients are idle`;

    it("has a pending verdict at a glance, and with its judgement the picture of the whole run", () => {
      const text = stallOf("./endless-views.ts");
      const whole = new Board(text).play([]);
      expect(whole.picture.verdict).to.include({ checker: "liveness", isPending: false });
      expect(whole.picture.views.some(({ isInLoop }) => isInLoop)).to.equal(true);
      const glance = new Board(text).glance([]);
      expect(glance.judgement).to.equal(undefined);
      expect(glance.picture.verdict).to.include({ checker: null, isPending: true, text: "No replica executes anything yet." });
      expect(glance.picture.notes).to.deep.equal(["The run goes on after its last row."]);
      expect(new Board(text, whole.judgement).glance([]).picture).to.deep.equal(whole.picture);
      expect(new Board(text).glance([], whole.judgement).picture).to.deep.equal(whole.picture);
    });

    it("has a verdict in plain words before it has a story", () => {
      const { verdict } = new Board(stallOf("./endless-views.ts")).play([]).picture;
      expect(verdict.text).to.match(/^A livelock at sequence number 1: "set x a" has no answer\. It is a loop of /);
    });

    it("is cut where the replicas only repeat their messages", () => {
      const { verdict, views } = new Board(stallOf("./same-vote.ts")).glance([]).picture;
      expect([verdict.isPending, views.length]).to.deep.equal([true, 1]);
    });
  });

  describe("with a vote and a vote for nil on one link", () => {
    const boardWith = (head: string, script: string) =>
      new Board(
        `protocol: ./two-votes.ts\n${head}script:\n0 ms  client 0 submits "set x a"\n${script}50 ms  end of faults; none must finish`,
      );
    const votesIn = (picture: BoardPicture) => cellOf(picture, 0, "vote", 2).chips.filter(({ from }) => from === 1);

    it("delivers each by itself if a script delivers all messages", () => {
      const board = boardWith("drop: 1\n", "1 ms  deliver request from client 0 to 1\n");
      const fatesAfter = (index: number) => {
        const { click } = votesIn(board.play([]).picture)[index] ?? {};
        return votesIn(board.play(click && "add" in click ? [click.add] : []).picture).map(({ fate }) => fate);
      };
      expect(fatesAfter(0)).to.deep.equal(["arrives", "lost"]);
      expect(fatesAfter(1)).to.deep.equal(["lost", "arrives"]);
    });

    it("otherwise says that a click loses both, and a click on either takes that back", () => {
      const board = boardWith("", "");
      expect(votesIn(board.play([]).picture).map(({ others }) => others)).to.deep.equal([1, 1]);
      const votes = votesIn(board.play([clickOn(board.play([]).picture, "vote", 1, 2)]).picture);
      expect(votes.map(({ fate, click }) => [fate, click])).to.deep.equal([
        ["lost", { remove: 0 }],
        ["lost", { remove: 0 }],
      ]);
    });
  });
});

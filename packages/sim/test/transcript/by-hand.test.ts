import { parseTranscript, replayOf, simulate, writeTranscript } from "@bft/sim";
import { expect } from "chai";
import { kindOf } from "../../src/world/limits.ts";

function parsed(lines: readonly string[], head = "protocol: tendermint") {
  const script = lines.map((line, index) => `${index} ms  ${line}`);
  return parseTranscript([head, "script:", ...script, "100 ms  end of faults; clients are idle"].join("\n"));
}

function transcriptOf(...lines: readonly string[]) {
  const found = parsed(lines);
  return found.ok ? found.transcript : expect.fail(found.error);
}

function errorOf(lines: readonly string[], head?: string): string {
  const found = parsed(lines, head);
  return found.ok ? expect.fail("the transcript is valid") : found.error;
}

const REQUEST = 'client 0 submits "set x a"';

describe("a partition in a transcript", () => {
  /** Who has got the first proposal, that of replica 1, before the faults end. */
  function reached(...faults: readonly string[]): readonly number[] {
    const receivers = new Set<number>();
    simulate(transcriptOf(...faults, REQUEST).plan, null, [], {
      onWorld: (world) => void world.scheduler.at(99, () => world.end()),
      onStep({ replica, input }) {
        const isOfLeader = input.kind === "message" && input.via.role === "replica" && input.via.id === 1;
        if (isOfLeader && kindOf(input.signed) === "proposal" && replica !== 1) receivers.add(replica);
      },
    });
    return [...receivers].sort();
  }

  for (const fault of ["lose every proposal from 1 to 2", "clog the links from 1 to 2", "part 1 from 2", "link 1 2 --drop 1"])
    it(`does not end "${fault}", but ends the previous partition`, () => {
      expect(reached(fault, "partition 0 1,2,3")).to.eql([3]);
      expect(reached(fault, "partition 2,3 0,1", "partition 0 1,2,3")).to.eql([3]);
      expect(reached(fault, "heal", "partition 0 1,2,3")).to.eql([2, 3]);
    });

  it("is written as other lines with the same effect", () => {
    const transcript = transcriptOf("part 1 from 2", "partition 2,3 0,1", "partition 0 1,2,3");
    const text = writeTranscript(transcript);
    expect(text).to.contain("rejoin 1 to 3").and.not.contain("partition");
    expect(parseTranscript(text)).to.deep.include({ transcript });
  });

  it("ends all faults of links in the form in which release 0.9.0 has written it", () => {
    expect(reached("lose every proposal from 1 to 2", "heal", "part 0 from 1, 2, 3", "part 1, 2, 3 from 0")).to.eql([2, 3]);
  });
});

describe("a transcript that is written by hand", () => {
  it("can use the protocol's word for a view, and no other", () => {
    for (const line of ["lose every prevote of view 1 from 1 to 2", "the 2nd prevote of view 1 from 0 to 3 takes 9 ms"]) {
      expect(transcriptOf(line.replace("view", "round"))).to.eql(transcriptOf(line));
      expect(errorOf([line.replace("view", "height")])).to.contain('expected "of round" in place of "of height"');
    }
  });

  it("is refused for a protocol that can't be loaded, and not for the settings that depend on it", () => {
    expect(errorOf([REQUEST], "protocol: tendermnt")).to.contain('unknown protocol "tendermnt"');
    expect(errorOf([REQUEST], "protocol: python3 mine.py")).to.contain('add a line such as "replicas: …"');
  });

  it("has a mistake if it loses or delays a kind of message that the protocol doesn't have", () => {
    const mistakeOf = (line: string) => replayOf(transcriptOf(REQUEST, line)).mistake;
    for (const rest of ["from 0 to 1 is lost", "from client 0 to 1 takes 5 ms", "from 0 to client 0 is lost"]) {
      const mistake = mistakeOf(`the 1st prevot ${rest}`);
      expect(mistake?.action).to.equal(1);
      expect(mistake?.reason).to.match(/^tendermint has no message "prevot"; its messages are: .*prevote/);
    }
    expect(mistakeOf("the 1st prevote from 0 to 1 is lost")).to.equal(null);
  });

  it("has a mistake if it delivers a message on a working network", () => {
    const { mistake } = replayOf(transcriptOf(REQUEST, "deliver request from client 0 to 1"));
    expect(mistake).to.eql({
      action: 1,
      reason: 'a script can deliver messages only with "drop: 1"; add that line above the script',
    });
  });
});

describe("a lie to several replicas", () => {
  const lieTo = (receivers: string) => `liar 1 tells ${receivers}: prevote {height: 1, round: 0, digest: null}`;
  const actionsOf = (...lines: readonly string[]) => transcriptOf(...lines).plan.actions.map((each) => ({ ...each, at: 0 }));

  it("stands for one line to each of them", () => {
    expect(actionsOf(lieTo("0, 2"))).to.eql(actionsOf(lieTo("0"), lieTo("2")));
  });

  it("is refused if it has no message", () => {
    expect(errorOf(["liar 1 tells 0, 2: ?"])).to.include("this line must look like");
  });
});

describe("the statistics of a run", () => {
  it("say how far the correct replicas have come, if a liar is ahead of them", () => {
    const statsOf = (...faults: readonly string[]) => {
      const found = parsed([...faults, REQUEST], "protocol: tendermint\nliars: 3 silent");
      const { plan } = found.ok ? found.transcript : expect.fail(found.error);
      return simulate({ ...plan, heal: { ...plan.heal, core: [] } }).stats;
    };
    expect(statsOf()).to.include({ executed: 1 }).and.not.have.property("executedByCorrect");
    const losses = [0, 1, 2].map((id) => `lose every precommit from ${id} to ${(id + 1) % 3}`);
    expect(statsOf(...losses)).to.include({ executed: 1, executedByCorrect: 0 });
  });
});

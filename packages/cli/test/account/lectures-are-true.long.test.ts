import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.js";
import { lying } from "./examples.js";
import { Lecture, randomLecture } from "./lecture.js";
import { headlineOf, untruthsIn } from "./lecture-claims.js";

/** More requests than a replica's status has slots. */
const FORGETTING = 36;

function firstUntruths(protocol, faults, seed) {
  const reported = (lecture) => untruthsIn(lecture).map((text) => `${text} <- seed ${seed}: ${lecture.script.join(", ")}`);
  for (const lecture of randomLecture(protocol, faults, seed)) {
    const untruths = reported(lecture);
    if (untruths.length > 0) return untruths;
    if (!headlineOf(lecture.state.cluster).startsWith("DIVERGED")) continue;
    const replicas = lecture.idsThat(({ state, behaviour }) => state === "running" && behaviour !== null);
    return reported(lecture.play([{ kind: "byzantine", replicas, behaviour: null }, FORGETTING], 300));
  }
  return [];
}

/** @param script pairs of a step and the wait after it */
function untruthsOn(protocol, seed, script) {
  const lecture = new Lecture(protocol, 1, seed);
  return script.flatMap(([step, waitMs = 300]) => untruthsIn(lecture.play([step], waitMs)));
}

const cutting = (replica) => ({ kind: "partition", groups: [[replica]] });

describe("the screens, after each step of a random lecture", () => {
  it("put a pause before the decision of a request that was already waiting", () => {
    const lie = [[lying("seq-off-by-one", 0)], ["set x 1"], [lying(null, 0)], ["set x 3"], [5]];
    const pause = [[cutting(0)], ["set x 6", 2000], ["set x 7"], [{ kind: "pause", replicas: [0] }, 2000], ["set x 9"]];
    expect(untruthsOn("pbft", 282658, [...lie, ...pause])).to.deep.equal([]);
  });

  it("stay true if a liar proposes a request for a height that was decided as empty", () => {
    const lies = [[lying("equivocate", 0, 1)], [cutting(1)], ["set x 2"], [lying("ignore-client", 0)], ["set x 4", 4000]];
    const repairs = [[{ kind: "heal" }, 4000], ["set x 6"], [lying(null, 0, 1)], ["set x 8"], [cutting(0)]];
    expect(untruthsOn("hotstuff", 282618, [...lies, ...repairs])).to.deep.equal([]);
  });

  for (const [what, ...lecture] of [
    ["a repair of links follows another fault at once", "hotstuff", 1, 1626126],
    ["one side of a fork skips a request", "pbft", 1, 1626152],
    ["the oldest waiting request is a liar's request to join", "pbft", 2, 271027],
    ["restarted replicas go down again", "hotstuff", 1, 3543395],
    ["a replica decides with a liar's second proposal", "tendermint", 1, 3543393],
    ["a liar attaches another batch to genuine commits", "pbft", 1, 3543379],
  ])
    it(`stay true if ${what}`, () => {
      expect(firstUntruths(...lecture)).to.deep.equal([]);
    });

  for (const protocol of ALL_PROTOCOL_NAMES)
    for (const faults of [1, 2])
      it(`agree with what has happened (${protocol}, f = ${faults})`, () => {
        const chosen = faults === 1 ? seeds(protocol === "pbft" ? 12 : 4, 60) : seeds(1, 10);
        const untruths = chosen.flatMap((seed) => firstUntruths(protocol, faults, seed));
        expect(untruths).to.deep.equal([]);
      });
});

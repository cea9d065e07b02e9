import { ALL_PROTOCOL_NAMES } from "@bft/core/protocols";
import { expect } from "chai";
import { seeds } from "../../../../test/support/profile.js";
import { randomLecture } from "./lecture.js";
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

describe("the dashboard, after each step of a random lecture", () => {
  it("puts a pause before the decision of a request that was already waiting", () => {
    expect(firstUntruths("pbft", 1, 282658)).to.deep.equal([]);
  });

  it("stays true if a liar proposes a request for a height that was decided as empty", () => {
    expect(firstUntruths("hotstuff", 1, 282618)).to.deep.equal([]);
  });

  for (const protocol of ALL_PROTOCOL_NAMES)
    for (const faults of [1, 2])
      it(`agrees with what has happened (${protocol}, f = ${faults})`, () => {
        const chosen = faults === 1 ? seeds(protocol === "pbft" ? 12 : 4, 60) : seeds(1, 10);
        const untruths = chosen.flatMap((seed) => firstUntruths(protocol, faults, seed));
        expect(untruths).to.deep.equal([]);
      });
});

import { expect } from "chai";
import { matrix, scaled, seeds } from "../../../../test/support/profile.ts";
import { FORM_LIES, HUGE_PADDING } from "./forms.ts";
import { modulesOf, RELEASES, TODAY } from "./releases.ts";
import { liesOf, simulateUpgrade, type Upgrade } from "./upgrade.ts";

const TRIES_ALL_LIES = scaled(false, true);

/** These take seconds, because they send megabytes. */
const SLOW = ["huge-vote", "large-vote", "full-frame"];
const FORMS = FORM_LIES.map(({ name }) => name).filter((name) => !SLOW.includes(name));

function survives(upgrade: Upgrade, mayStall = true): void {
  const { violation, stats, hasLostMessage } = simulateUpgrade(upgrade);
  // Only safety is promised once inherited padding exceeds a frame (docs/start/upgrading.md).
  if (mayStall && hasLostMessage && violation?.checker === "liveness") return;
  expect(violation, JSON.stringify(upgrade)).to.equal(null);
  expect(stats.answered).to.be.above(8);
}

/** These lies pad a vote by megabytes. */
const PADDING = ["pad", "huge-vote", "full-frame"];
/** The allowance for inherited padding describes known runs. It is no proven bound, so it gets no new seeds. */
const PADDING_SEEDS = scaled([1], [1, 2, 3]);

/**
 * In release 0.4.0, a one-file protocol keeps a padded vote in a certificate, which the upgraded replicas must store
 * and send (docs/design/changes.md#later-rules).
 * In one round of Tendermint, a replica can adopt such a certificate, propose it, and relay it.
 */
function inheritedBy(protocol: string, release: string, lie: string): Partial<Upgrade> {
  if (release !== "0.4.0" || protocol === "pbft" || !PADDING.includes(lie)) return {};
  return { padding: protocol === "hotstuff" && lie === "huge-vote" ? HUGE_PADDING : "in each message" };
}

/** In CI, the lies about forms are told only to the release that accepts them. */
function liesFor(protocol: string, release: string): readonly string[] {
  const usual = ["equivocate", ...(release === "0.4.0" && protocol !== "minimmit" ? FORMS : ["extra-field"])];
  return liesOf(protocol, release).filter((lie) => TRIES_ALL_LIES || usual.includes(lie));
}

describe("a cluster in which lies were told under an earlier release", () => {
  for (const release of RELEASES)
    for (const protocol of matrix(
      ["pbft", "hotstuff", "tendermint", ...modulesOf(release)],
      (name) => release === "0.4.0" || ["pbft", "hotstuff"].includes(name),
    ))
      it(`goes on without the liar's help (${protocol} of ${release})`, function () {
        this.timeout(0);
        for (const [index, before] of liesFor(protocol, release).entries()) {
          const inherited = inheritedBy(protocol, release, before);
          for (const seed of "padding" in inherited ? PADDING_SEEDS : seeds(1, 3).map((each) => each + index)) {
            const lies = { protocol, before, after: "silent", seed };
            try {
              survives({ ...lies, releases: [release, TODAY], ...inherited });
            } catch (error) {
              // Some lies stop the earlier release itself, for example with a lock that doesn't fit into a frame.
              const isLost = TRIES_ALL_LIES && simulateUpgrade({ ...lies, releases: [release, release] }).violation !== null;
              if (!isLost) throw error;
            }
          }
        }
      });

  it("does not resend a stored block that a padded vote has made too large for a frame", () => {
    survives({ protocol: "hotstuff", releases: ["0.4.0", TODAY], before: "pad", after: "silent", seed: 14_162 });
  });

  it("keeps the votes of a replica whose messages repeat a padded vote", () => {
    survives({ protocol: "hotstuff", releases: ["0.4.0", TODAY], before: "large-vote", after: "silent", seed: 2_180 }, false);
  });

  const EXCEEDING = [
    ["hotstuff", "huge-vote", 14_179, "log-bytes"],
    ["hotstuff", "pad", 177_200, "frame-limit"],
    ["tendermint", "pad", 81_338, "log-bytes"],
    ["tendermint", "pad", 81_339, "frame-limit"],
  ] as const;
  for (const [protocol, before, seed, checker] of matrix(EXCEEDING, ([, lie]) => lie === "pad"))
    it(`exceeds ${checker} only by the padding that it has inherited from 0.4.0 (${protocol})`, function () {
      this.timeout(0);
      const upgrade = { protocol, releases: ["0.4.0", TODAY], before, after: "silent", seed } as const;
      expect(simulateUpgrade(upgrade).violation?.checker).to.equal(checker);
      survives({ ...upgrade, ...inheritedBy(protocol, "0.4.0", before) }, checker === "frame-limit");
    });

  const stranded = { protocol: "hotstuff", before: "extra-field", after: null, liar: 1, seed: 5 };

  it("is stranded by release 0.5.0, which the simulator finds", () => {
    const { violation } = simulateUpgrade({ ...stranded, releases: ["0.4.0", "0.5.0"] });
    expect(violation?.what).to.match(/still has no answer/);
  });

  it("recovers after release 0.5.0 has stranded it", () => {
    survives({ ...stranded, releases: ["0.4.0", "0.5.0", TODAY] });
  });
});

describe("a liar that never announces its upgrade", () => {
  const stays = { releases: ["0.4.0", TODAY], before: "withhold", liarStays: true, seed: 3 } as const;

  for (const [protocol, liar] of Object.entries({ hotstuff: 1, page: 0, minimmit: 1 }))
    it(`can't lead forever by its own joins (${protocol})`, () => survives({ ...stays, protocol, liar, after: "join" }));

  for (const protocol of ["hotstuff", "tendermint"])
    it(`gains nothing from the forms of the earlier release (${protocol})`, () => {
      for (const after of ["unreadable-parts", "full-frame", "oversize"]) survives({ ...stays, protocol, liar: 1, after });
    });
});

import { getOrCreate, LatestMap, objectOf, type ReplicaId, range, without } from "@bft/core";
import { makeBatch } from "@bft/core/pbft";
import { type Behaviour, firstTimeCheck, inGroup, type Liar, type Lies } from "../lie.ts";
import { forgetting, otherProof, proofFor, withPadding } from "./proofs.ts";
import { rivalBatch } from "./rivals.ts";
import {
  batchOf,
  type Certificate,
  certificatesIn,
  type Deceit,
  fieldsWith,
  isHash,
  listsIn,
  numbersIn,
  type Said,
  say,
  sayTo,
  withFields,
} from "./said.ts";
import { Speaker } from "./speaker.ts";

/** If all messages of a liar were false, the other replicas would soon ignore it. */
const OFTEN = 0.5;
const FAR_AHEAD = 1_000;

type ContentLies = Lies<(liar: Liar, speaker: Speaker) => Deceit>;

const DECEITS: ContentLies = {
  /** Some attacks stop a cluster only if the liar does the same in each round. */
  habits: {
    summary: "always hides the same kinds of messages from the same replicas, and gives up on some views before they begin",
    holds: "each attempt ends after a while, and soon a correct replica leads that hears all others",
    create({ random, others, config }, speaker) {
      const view = speaker.word("view");
      const favourite = random.pick(others);
      const rest = without(others, favourite);
      const onlyAsLeader = random.chance(0.5);
      const habits = new Map<string, Readonly<{ hear: readonly ReplicaId[]; isEarly: boolean }>>();
      return (truth, toAll) => {
        const leads = speaker.leaders.at(-1) === config.self;
        if (onlyAsLeader && !leads) return null;
        const { hear, isEarly } = getOrCreate(habits, `${truth.kind} ${toAll} ${leads}`, () => {
          return { hear: random.pick([others, rest, [favourite]]), isEarly: random.chance(0.5) };
        });
        const number = truth[view];
        const next =
          isEarly && typeof number === "number" && saysOnlyNumbers(truth) ? [speaker.changed(truth, { [view]: number + 1 })] : [];
        return (to) => (hear.includes(to) ? [truth, ...next] : []);
      };
    },
  },
  equivocate: {
    summary: "as leader sends different proposals to two parts of the cluster, and votes for both",
    holds: "two batches for one number cannot both be decided, because every two quorums share a correct replica",
    create(liar, speaker) {
      const { random, others } = liar;
      const deceived = random.sample(others, 1 + random.below(Math.max(1, others.length - 1)));
      let proposals: readonly Said[] = [];
      return (truth, toAll) => {
        if (speaker.isProposal(truth, toAll)) {
          // People see the harm of an empty batch at once.
          const isEmptied = liar.context.isWatched && batchOf(truth)?.requests.length === 1;
          const batch = rivalBatch(liar, batchOf(truth)) ?? (isEmptied ? makeBatch([], liar.ports) : null);
          const lie =
            batch === null ? speaker.withOtherRequests(truth) : speaker.insisting(truth, speaker.changed(truth, { batch }));
          proposals = [truth, lie];
          // Some replicas hear both proposals, at once or later.
          // They must vote only once, even if they restart in between.
          const both = others.filter(() => random.chance(0.3));
          const [forTruth, forLie] = [speaker.votesFor(truth), speaker.votesFor(lie)];
          return (to) => {
            if (both.includes(to)) return [...random.sample([truth, lie], 2), ...forTruth, ...forLie];
            return deceived.includes(to) ? [lie, ...forLie] : [truth, ...forTruth];
          };
        }
        const again = proposals.length > 0 && random.chance(0.5) ? [random.pick(proposals)] : [];
        const vote = speaker.supporting(truth);
        if (vote === null && again.length === 0) return null;
        const votes = vote === null ? [truth] : [truth, vote];
        return (to) => [...again, ...(deceived.includes(to) ? votes : votes.toReversed())];
      };
    },
  },
  "two-faced-votes": {
    summary: "votes for a proposal, but tells some of the others that it votes for nothing",
    holds: "replicas that saw a quorum keep their lock, so the others cannot decide anything else",
    create: twoFaced,
  },
  "ignore-locks": {
    summary:
      "as leader proposes new requests where it must repeat earlier ones, with an old certificate or none, and votes for them",
    holds: "correct replicas refuse what could replace a decided batch, whoever proposes it",
    create(liar, speaker) {
      const { random } = liar;
      const divide = twoFaced(liar);
      const leader = hasty(liar, speaker);
      const falsified: Deceit = (truth, toAll) => {
        // The liar often withholds a certificate, to surprise the others with it much later.
        const hides = speaker.provesVotes(truth) && random.chance(0.7);
        const claim = speaker.isReport(truth) ? speaker.changed(truth, otherProof(random, speaker, truth)) : null;
        const said = speaker.supporting(truth) ?? claim;
        if (said !== null) return say(said);
        return hides ? say() : divide(truth, toAll);
      };
      return (truth, toAll) => {
        if (speaker.isProposal(truth, toAll))
          return say(leader.instead(truth) ?? speaker.withOtherRequests(truth, otherProof(random, speaker, truth)));
        const proposals = leader.ahead(truth);
        const instead = falsified(truth, toAll);
        return proposals.length === 0 ? instead : (to) => [...proposals, ...(instead?.(to) ?? [truth])];
      };
    },
  },
  "hide-locks": {
    summary:
      "votes for every proposal, but only its leader or the one before hears it, so the next leaders do not know what that has locked",
    holds: "replicas tell the next leader what they have locked",
    create(liar, speaker) {
      const leader = hasty(liar, speaker);
      // A quiet liar proposes nothing, because its proposals could tell the other replicas about locks.
      const isQuiet = liar.random.chance(0.7);
      const back = liar.random.pick([-1, -2]);
      return (truth, toAll) => {
        if (speaker.isProposal(truth, toAll)) {
          if (isQuiet) return say();
          const lie = leader.instead(truth);
          return lie && say(lie);
        }
        if (speaker.provesVotes(truth)) return say();
        if (speaker.isReport(truth)) return null;
        const vote = speaker.agreeing(truth);
        if (vote === null) return null;
        const proposals = isQuiet ? [] : leader.ahead(truth);
        const confidant = speaker.leaders.at(back);
        return (to) => [...proposals, to === confidant ? vote : forNothing(vote)];
      };
    },
  },
  "stale-certificates": {
    summary:
      "replaces the certificates in its messages by earlier ones, by those of other replicas or for other batches, or by none",
    holds: "replicas check what a certificate is about, and the latest one wins",
    create: (liar, speaker) => (truth) => {
      const changes = liar.random.chance(speaker.isReport(truth) ? 0.9 : OFTEN) ? otherProof(liar.random, speaker, truth) : {};
      return Object.keys(changes).length === 0 ? null : say(speaker.changed(truth, changes));
    },
  },
  "padded-certificates": {
    summary: "counts votes twice: its certificates repeat votes until they look like a quorum, or it votes under all names",
    holds: "a certificate needs valid votes of different replicas, so the others refuse the message",
    create: (liar) => (truth) => {
      const names = certificatesIn(truth);
      if (names.length === 0) return null;
      return say(withFields(truth, names, (name) => withPadding(liar, truth[name] as Certificate)));
    },
  },
  "wrong-requests": {
    summary: "sends some of the others proposals and decisions with other requests than those that were proposed or decided",
    holds: "replicas check that a batch has the right digest, and that a proof is about this batch",
    create({ random, others }, speaker) {
      return (truth) => {
        const batch = batchOf(truth);
        if (batch === null) return null;
        const other = { batch: speaker.otherBatch(batch) };
        const lie = random.chance(0.5) ? speaker.changed(truth, other) : { ...truth, ...other };
        return sayTo(random.sample(others, random.below(others.length + 1)), lie);
      };
    },
  },
  relabel: {
    summary: "repeats earlier messages, its own and those of others, as if they were about the present",
    holds: "what a message proves is about its own view and number only",
    create({ random, others }, speaker) {
      return (truth) => {
        if (!random.chance(OFTEN)) return null;
        const same = speaker.heardOf(truth.kind);
        const decisions = random.chance(0.3) ? speaker.decisions : [];
        const similar = random.chance(0.7) && same.length > 0 ? same : random.pick([...speaker.heard.values()]);
        const earlier = random.pick(decisions.length > 0 ? decisions : similar);
        const labels = numbersIn(earlier).filter(() => random.chance(0.8));
        const proof = random.chance(0.5) && proofFor(speaker, earlier);
        const lie = speaker.changed(earlier, { ...presentNumbers(speaker, truth, labels), ...proof });
        const said = random.pick([[lie], [truth, lie], [lie, truth]]);
        return sayTo(random.chance(0.5) ? others : random.sample(others, 1), ...said);
      };
    },
  },
  "off-by-one": {
    summary: "changes a number in its messages by one, such as the height of a block, or sends something else",
    holds: "replicas check that a number follows from what the message proves",
    create({ random }, speaker) {
      return (truth, toAll) => {
        const vote = speaker.supporting(truth);
        if (vote !== null) return say(vote);
        const numbers = numbersIn(truth);
        // Always falsify an answer with a batch, because a replica that got the true answer would not ask again.
        const isAnswer = !toAll && batchOf(truth) !== null;
        if (numbers.length === 0 || !(isAnswer || random.chance(OFTEN))) return null;
        const name = random.pick(numbers);
        const number = Number(truth[name]);
        const other = random.chance(0.2)
          ? random.pick([`${number + 0.5}`, `${number}`, true, null])
          : number + random.pick([-1, 1]);
        const lie = speaker.changed(truth, { [name]: other });
        if (speaker.isProposal(truth, toAll)) speaker.insisting(truth, lie);
        return say(lie);
      };
    },
  },
  "hasty-votes": {
    summary: "votes in all rounds as soon as it knows a proposal, and often only some of the others hear it",
    holds: "replicas count only the votes for one batch in one view and one round",
    create(liar, speaker) {
      const isNew = firstTimeCheck(256);
      const some = someOrAll(liar);
      return (truth) => {
        const latest = speaker.proposals.slice(-3);
        const unseen = latest.filter((proposal) => isNew(numbersIn(proposal).map((name) => proposal[name])));
        const votes = unseen.flatMap((proposal) => speaker.votesFor(proposal));
        return votes.length === 0 ? null : (to) => (some.includes(to) ? [truth, ...votes] : [truth]);
      };
    },
  },
  "ignore-client": {
    summary: "as leader leaves out the requests of one client, and proposes empty batches if there are no others",
    holds: "the others replace a leader if any request waits too long, even if it decides others",
    occasion: { seat: 0 },
    create({ random, config }, speaker) {
      const victim = random.below(config.clients);
      return (truth, toAll) => {
        const batch = batchOf(truth);
        const vote = speaker.supporting(truth);
        if (vote !== null) return say(vote);
        if (!toAll || batch === null) return null;
        const others = batch.requests.filter(({ message }) => message.client !== victim);
        if (others.length === batch.requests.length) return null;
        const lie = speaker.insisting(truth, speaker.changed(truth, { batch: makeBatch(others, speaker.ports) }));
        return () => [lie, ...speaker.votesFor(lie)];
      };
    },
  },
  "run-ahead": {
    summary: "votes for nothing and gives up in each view as soon as it begins, or even before",
    holds: "others give up on a view, or follow to a later one, only if a correct replica does so, too",
    create({ random }, speaker) {
      const view = speaker.word("view");
      const ahead = random.pick([0, 0, 1, 1, 1, 2, FAR_AHEAD, Number.MAX_SAFE_INTEGER]);
      const [votesForNothing, isSilent] = [random.chance(0.7), random.chance(0.5)];
      const isNew = firstTimeCheck(256);
      return (truth) => {
        const now = truth[view];
        if (typeof now !== "number" || batchOf(truth) !== null) return null;
        const lies = [...speaker.heard.values()].flatMap((same): readonly Said[] => {
          const earlier = same.at(-1);
          if (earlier === undefined || !(view in earlier)) return [];
          if (speaker.provesVotes(earlier) || earlier.kind === speaker.proposalName) return [];
          const lie = speaker.changed(earlier, {
            ...presentNumbers(speaker, truth, numbersIn(earlier)),
            ...(votesForNothing && objectOf(fieldsWith(earlier, isHash), () => null)),
            [view]: Math.min(now + ahead, Number.MAX_SAFE_INTEGER),
          });
          return isNew(lie) ? [lie] : [];
        });
        return lies.length === 0 ? null : () => (isSilent ? lies : [...lies, truth]);
      };
    },
  },
};

const versatile: ContentLies[string] = {
  summary: "tells several of these lies about proposals, votes and certificates, each time another one",
  holds: "what holds despite each of these lies also holds despite all of them",
  create(liar, speaker) {
    // Most runs use only a few of the lies. Otherwise, each lie would be told too rarely to do harm.
    const some = liar.random.sample(Object.values(DECEITS), liar.random.pick([2, 3, 4, 16]));
    const all = some.map((each) => each.create(liar, speaker));
    return (truth, toAll) => {
      const vote = speaker.supporting(truth);
      if (vote !== null && liar.random.chance(0.6)) return say(truth, vote);
      if (liar.random.chance(0.3)) return null;
      for (const lie of liar.random.sample(all, all.length)) {
        const instead = lie(truth, toAll);
        if (instead !== null) return instead;
      }
      return null;
    };
  },
};

/** These lies work with every protocol that declares its certificates. */
export const CONTENT_LIES = inGroup("leaders, votes and certificates", { ...DECEITS, versatile }).map((each) => ({
  ...each,
  create: (liar: Liar) => forgetful(liar, each.create),
}));

/** Most liars also hide what they know from the next leader, which makes their other lies more harmful. */
function forgetful(liar: Liar, create: ContentLies[string]["create"]): Behaviour {
  const speaker = Speaker.of(liar);
  const lie = create(liar, speaker);
  let forgets: boolean | null = null;
  return speaker.saying((truth, toAll) => {
    const instead = lie(truth, toAll);
    if (instead !== null || !speaker.isReport(truth)) return instead;
    forgets ??= liar.random.chance(0.6);
    return forgets ? say(forgetting(speaker, truth)) : null;
  });
}

function presentNumbers(speaker: Speaker, truth: Said, names: readonly string[]) {
  return objectOf(names, (name) => truth[name] ?? speaker.highestOfField.get(name));
}

function someOrAll({ random, others }: Liar): readonly ReplicaId[] {
  return random.chance(0.5) ? others : random.sample(others, 1 + random.below(others.length));
}

function twoFaced(liar: Liar): Deceit {
  const isVote = (said: Said) => batchOf(said) === null && Object.values(said).some(isHash);
  return (truth) => (isVote(truth) ? sayTo(someOrAll(liar), forNothing(truth)) : null);
}

const forNothing = (said: Said) => withFields(said, fieldsWith(said, isHash), () => null);

/** For example, a message that only gives up on a view. */
function saysOnlyNumbers(said: Said): boolean {
  return !Object.values(said).some((value) => isHash(value) || (typeof value === "object" && value !== null));
}

/**
 * Sends proposals for the next views in advance, and ignores locks.
 * So a proposal arrives in time even if the liar enters its view late.
 * The liar proposes for all of those views. Replicas simply refuse the proposals for views that it doesn't lead.
 */
function hasty({ random, config }: Liar, speaker: Speaker) {
  const [view, seq] = [speaker.word("view"), speaker.word("seq")];
  const planned = new LatestMap<string, { readonly proposal: Said; readonly newest: Certificate | undefined }>(256);
  const latest = { view: 0, seq: 0 };
  /**
   * True if only view and number together identify a proposal: the views restart with each number, or a view has
   * several numbers.
   */
  let areApart = false;
  const keyOf = (number: unknown, inView: unknown) => (areApart ? `${number} ${inView}` : `${inView}`);

  function plan(number: number, inView: number): Said {
    const earlier = speaker.proposals;
    // If the liar repeats an old proposal with its certificate, the batch looks as if a replica had locked it.
    const isOld = random.chance(0.4);
    const moved = (proposal: Said) => ({ ...proposal, [seq]: number, [view]: inView });
    if (!isOld) {
      const about = moved(earlier.at(-1) as Said);
      return speaker.withOtherRequests(about, otherProof(random, speaker, about));
    }
    const rivals = earlier.filter((proposal) => proposal[seq] === number);
    const old = random.pick(rivals.length > 0 && random.chance(0.6) ? rivals : earlier);
    return speaker.changed(moved(old), proofFor(speaker, old));
  }

  /**
   * In some protocols, a leader must prove that its view has begun.
   * Half of the time, returns an old proof, relabelled as `inView`.
   */
  function opening(inView: number): readonly Said[] {
    const isOpening = (said: Said) => listsIn(said).length === 0 && speaker.isReport(said);
    const earlier = [...speaker.heard.values()].flat().findLast(isOpening);
    return earlier === undefined || random.chance(0.5) ? [] : [speaker.changed(earlier, { [view]: inView })];
  }

  return {
    ahead({ [view]: now, [seq]: number }: Said): readonly Said[] {
      if (typeof now !== "number" || typeof number !== "number" || speaker.proposals.length === 0) return [];
      areApart ||= (now < latest.view && number > latest.seq) || (now === latest.view && number !== latest.seq);
      Object.assign(latest, { view: now, seq: number });
      return range(config.replicas, now + 1).flatMap((each) => {
        const key = keyOf(number, each);
        const known = planned.get(key);
        const newest = speaker.certificates.at(-1);
        // The liar sometimes repeats its proposal, for replicas that have restarted.
        // After a new certificate, it might plan a better one.
        if (known !== undefined && (known.newest === newest || random.chance(0.5)))
          return random.chance(0.3) ? [known.proposal] : [];
        const proposal = plan(number, each);
        planned.set(key, { proposal, newest });
        return [...opening(each), proposal];
      });
    },
    /**
     * Returns what the liar has proposed in advance for the view of `truth`.
     * From now on, the liar votes for that proposal.
     */
    instead(truth: Said): Said | null {
      const { proposal } = planned.get(keyOf(truth[seq], truth[view])) ?? {};
      return proposal === undefined ? null : speaker.insisting(truth, proposal);
    },
  };
}

import type { Liar } from "../../../byzantine/lie.js";
import { LatestMap } from "../../../collections.js";
import { otherProof, proofFor } from "./proofs.js";
import { type Certificate, listsIn, type Said } from "./said.js";
import type { Speaker } from "./speaker.js";

/** Proposes for views that have not begun yet, so that the proposals arrive in time even if the liar is late. Ignores locks. */
export function hasty(liar: Liar, speaker: Speaker) {
  const { random, config } = liar;
  const [view, seq] = [speaker.word("view"), speaker.word("seq")];
  const planned = new LatestMap<string, { readonly proposal: Said; readonly latest: Certificate | undefined }>(256);
  const latest = { view: 0, seq: 0 };
  /** True if the view alone doesn't identify a proposal: each number begins with the first view, or a view has several numbers. */
  let areApart = false;
  const keyOf = (number: unknown, inView: unknown) => (areApart ? `${number} ${inView}` : `${inView}`);

  function plan(number: number, inView: number): Said {
    const earlier = speaker.heardOf(speaker.proposalName);
    // An earlier proposal with its own certificate looks like a batch that a replica has locked.
    const isOld = random.chance(0.4);
    const rivals = earlier.filter(({ fields }) => fields[seq] === number);
    const template = isOld ? random.pick(rivals.length > 0 && random.chance(0.6) ? rivals : earlier) : (earlier.at(-1) as Said);
    const about = { ...template, fields: { ...template.fields, [seq]: number, [view]: inView } };
    return isOld
      ? speaker.changed(about, proofFor(speaker, template))
      : speaker.withOtherRequests(about, otherProof(liar, speaker, about));
  }

  /** In some protocols, a leader must first prove that its view begins. Sometimes relabels an earlier proof for `inView`. */
  function opening(inView: number): readonly Said[] {
    const isOpening = (said: Said) => listsIn(said).length === 0 && speaker.isReport(said);
    const earlier = [...speaker.heard.values()].flat().findLast(isOpening);
    return earlier === undefined || random.chance(0.5) ? [] : [speaker.changed(earlier, { [view]: inView })];
  }

  return {
    ahead({ fields }: Said): readonly Said[] {
      const [now, number] = [fields[view], fields[seq]];
      if (typeof now !== "number" || typeof number !== "number" || !speaker.heard.has(speaker.proposalName)) return [];
      areApart ||= (now < latest.view && number > latest.seq) || (now === latest.view && number !== latest.seq);
      Object.assign(latest, { view: now, seq: number });
      return Array.from({ length: config.replicas }, (_, index) => now + 1 + index).flatMap((each) => {
        const key = keyOf(number, each);
        const known = planned.get(key);
        const latest = speaker.certificates.at(-1);
        // Replicas that have restarted need a known proposal again. But a new certificate might allow a more convincing one.
        if (known !== undefined && (known.latest === latest || random.chance(0.5)))
          return random.chance(0.3) ? [known.proposal] : [];
        const proposal = plan(number, each);
        planned.set(key, { proposal, latest });
        return [...opening(each), proposal];
      });
    },
    /** What the liar has already proposed for the view of `truth`. Its later votes support that proposal. */
    instead(truth: Said): Said | null {
      const { proposal } = planned.get(keyOf(truth.fields[seq], truth.fields[view])) ?? {};
      return proposal === undefined ? null : speaker.insisting(truth, proposal);
    },
  };
}

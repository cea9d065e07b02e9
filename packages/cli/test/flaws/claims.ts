import { ascending, distinct, range } from "@bft/core";
import type { DrawnStep } from "../../src/flaws/diagram/diagram.ts";
import type { EventOf, Trace } from "./trace.ts";

// What each text in a lesson's diagram claims about the trace of its run. A text without a claim fails.

/** One cell. `words` is its first line, and `batch` the last word of that. */
type Place = Readonly<{ trace: Trace; step: DrawnStep; id: number; view: number; words: string; batch: string }>;
/** By a pattern for the whole text, in which `X` stands for the name of a batch. */
type Claims = Readonly<Record<string, (place: Place, ...parts: readonly string[]) => boolean>>;

function idsIn(text: string): readonly number[] {
  return (text.match(/\d/g) ?? []).map(Number);
}

function replicasAt({ step }: Place): readonly number[] {
  return range(step.cells.length);
}

function isLiar({ trace, id }: Place): boolean {
  return trace.liars.includes(id);
}

function isDown({ trace, id }: Place): boolean {
  return trace.all("crashed").some(({ replica }) => replica === id);
}

function kindOf({ step }: Place) {
  return step.label.includes("commit") ? "commit" : "vote";
}

/** The names of the batches for which the replica has sent this kind of message. */
function said({ trace, id, view }: Place, kind: string): readonly string[] {
  return distinct(trace.saidBy(id, view).flatMap((each) => (each.kind === kind ? each.name : [])));
}

function hadSaid(place: Place, kind: string, name: string): boolean {
  return range(place.view).some((view) => said({ ...place, view }, kind).includes(name));
}

function hasProposal({ trace, id, view }: Place, name: string): boolean {
  return trace.took(view).some((each) => each.to === id && each.kind === "proposal" && each.name === name);
}

/** The senders of the replica's votes for the cell's batch. In PBFT's prepare, the proposal is a vote, too. */
function votersAt(place: Place): readonly number[] {
  const { trace, step, id, view, batch } = place;
  const kinds = step.label.endsWith(" prepare") ? ["proposal", "vote"] : [kindOf(place)];
  const known = [...trace.took(view).filter(({ to }) => to === id), ...trace.saidBy(id, view)];
  const alike = known.filter(({ name }) => name === batch);
  return kinds.flatMap((kind) => distinct(alike.flatMap((each) => (each.kind === kind ? each.from : []))));
}

/** Full slots must make the replica go on, and with an empty slot it must not. */
function areSlotsTrue(place: Place, full: string, empty: string): boolean {
  const { trace, id, view, step, batch } = place;
  if (full.length + empty.length !== step.needed) return false;
  const detail = step.cells[id]?.detail?.text ?? "";
  const forged = detail.includes("forged") ? 1 : 0;
  const commits = kindOf(place) === "vote" && said(place, "commit").includes(batch);
  const executes = trace.executedBy(id) === batch && trace.firstExecutionOf(id)?.view === view;
  const goesOn = commits || executes || detail === "drops its lock";
  return votersAt(place).length + forged >= full.length && goesOn === (empty === "");
}

/** The replicas that have sent a vote for the cell's batch, and whose link to this replica has lost a message. */
function lostVotersOf(place: Place): readonly number[] {
  const { trace, id, view, batch } = place;
  const votes = trace.sent(view).filter(({ kind, seq, name }) => kind === kindOf(place) && seq === 1 && name === batch);
  return trace.lostFrom(id).filter((sender) => votes.some(({ from }) => from === sender));
}

function areSendersTrue(place: Place, list: string): boolean {
  const { trace, view, words } = place;
  const hasSent = (id: number) => {
    if (words.endsWith("reports")) return trace.liars.includes(id) || trace.hasAskedFor(id, view);
    return words.endsWith("to leave") ? trace.hasAskedFor(id, view + 1) : votersAt(place).includes(id);
  };
  return idsIn(list).every(hasSent);
}

function receiversOf(place: Place): readonly number[] {
  const { trace, id, view } = place;
  const votes = trace.took(view).filter(({ from, kind }) => from === id && kind === kindOf(place));
  return ascending(distinct(votes.flatMap(({ to }) => (trace.liars.includes(to) ? [] : to))));
}

function hasTaken({ trace, id }: Place, kind: string): boolean {
  return trace.all("took").some(({ replica, message }) => replica === id && message === kind);
}

/** A replica that has sent a commit is prepared, or locked. Without a commit phase, it has executed. */
function isPrepared(place: Place, name: string): boolean {
  return hadSaid(place, "commit", name) || place.trace.executedBy(place.id) === name;
}

function reportsOf(place: Place): number {
  const preparedReplicas = replicasAt(place).filter((id) => isPrepared({ ...place, id }, place.batch));
  return preparedReplicas.filter((id) => hasTaken({ ...place, id }, "new-view")).length;
}

function earlierVoters(place: Place, name: string): number {
  return replicasAt(place).filter((id) => hadSaid({ ...place, id }, "vote", name)).length;
}

function hasReported(place: Place): boolean {
  return isLiar(place) || place.trace.hasAskedFor(place.id, place.view);
}

/** What a liar reports depends on nothing that it has had. */
function hadNoQuorum(place: Place): boolean {
  const { trace, id, view } = place;
  const hasCommitted = range(view).some((earlier) => said({ ...place, view: earlier }, "commit").length > 0);
  return isLiar(place) || (!hasCommitted && (trace.firstExecutionOf(id)?.view ?? view) >= view);
}

/** The new leader would repeat what this replica has committed, if any replica had reported it. */
function isForgotten(place: Place): boolean {
  const proposals = place.trace.took(place.view).filter(({ kind }) => kind === "proposal");
  return proposals.length > 0 && proposals.every(({ name }) => !hadSaid(place, "commit", name));
}

/** What the replicas execute that have taken an announcement of this liar. */
function believersOf({ trace, id }: Place): readonly (string | null)[] {
  const told = trace.all("took").filter(({ signer, message }) => signer === `replica ${id}` && /decided|block/.test(message));
  return distinct(told.map(({ replica }) => trace.executedBy(replica)));
}

const PROPOSALS: Claims = {
  "proposes X": (place, name) => said(place, "proposal").includes(name),
  "proposes both": (place) => said(place, "proposal").length === 2,
  "no proposal": (place) => said(place, "proposal").length === 0,
  "gets X": hasProposal,
  "refuses X": (place, name) => hasProposal(place, name) && !said(place, "vote").includes(name),
  "message lost": (place) => place.trace.lostFrom(place.id).length > 0 && said(place, "vote").length === 0,
  "has crashed": isDown,
  // A liar needs the votes of correct replicas for its proof.
  "(?:reports|locked on) X": (place, name) => (isLiar(place) ? earlierVoters(place, name) >= 2 : isPrepared(place, name)),
  "voted for X": (place, name) => hadSaid(place, "vote", name),
  "certificate for X": (place, name) => earlierVoters({ ...place, view: place.view + 1 }, name) >= 2,
  "(?:as of|since|made in|in) view (.)": (place, view) => {
    const witnesses = isLiar(place) ? replicasAt(place) : [place.id];
    return witnesses.some((id) => place.trace.saidBy(id, Number(view)).some(({ name }) => name === place.batch));
  },
  "empty report": (place) => hasReported(place) && (hadNoQuorum(place) || isForgotten(place)),
  "too few votes": (place) => said({ ...place, view: place.view - 1 }, "vote").length > 0 && hadNoQuorum(place),
  "either is valid": (place) =>
    ["Alice", "Bob"].every((name) => replicasAt(place).some((id) => hadSaid({ ...place, id }, "commit", name))),
  // The leader would have repeated that batch otherwise.
  "4th, too late": ({ trace, view, batch }) => !trace.took(view).some(({ kind, name }) => kind === "proposal" && name === batch),
  "sends 3 reports": (place) => replicasAt(place).some((id) => hasTaken({ ...place, id }, "new-view")),
  "sees X": (place, name) => hasTaken(place, "new-view") && isPrepared(place, name),
  "reported twice": (place) => reportsOf(place) === 2,
  "announces X": (place, name) => believersOf(place).includes(name),
  "announces both": (place) => believersOf(place).length === 2,
  "with no votes": (place) => isLiar(place) && place.trace.sent(place.view).every(({ kind }) => kind !== "commit"),
  "with 3 commits": (place) => replicasAt(place).filter((id) => hadSaid({ ...place, id }, "commit", place.batch)).length === 3,
  "believes X": ({ trace, id }, name) => trace.executedBy(id) === name,
};

const VOTES: Claims = {
  "votes for X": (place, name) => said(place, kindOf(place)).includes(name),
  "votes for both": (place) => said(place, kindOf(place)).length === 2,
  "no (vote|commit)": (place, kind) => said(place, kind).length === 0,
  "(●+)(○*) for X": areSlotsTrue,
  "(●+)() locks X": (place, full, empty, name) => areSlotsTrue(place, full, empty) && said(place, "commit").includes(name),
  "from ([0-9,]+|. and .)": areSendersTrue,
  "only its own": (place) => votersAt(place).join() === `${place.id}`,
  "(.) votes? lost": (place, count) => lostVotersOf(place).length === Number(count),
  "two from liar": (place) => votersAt(place).filter((id) => place.trace.liars.includes(id)).length === 2,
  "1 vote forged": (place) => distinct(votersAt(place)).length + 1 === place.step.needed,
  "to replicas? (.*)": (place, list) => receiversOf(place).join() === idsIn(list).join(),
  "votes again": (place) => said(place, "proposal").length > 0 && said(place, "vote").length > 0,
  "forges a vote|of replica .|with a bad seal": (place) => isLiar(place) && said(place, kindOf(place)).length > 0,
  "hides its vote": (place) => isLiar(place) && said(place, "vote").length === 0,
  "drops its lock": (place) => said({ ...place, view: place.view + 1 }, "vote").some((name) => name !== place.batch),
  "(?:seat for|executes) X": ({ trace, id }, name) => trace.executedBy(id) === name,
  "(●+)○+ to leave": (place, full) =>
    replicasAt(place).filter((id) => place.trace.hasAskedFor(id, place.view + 1)).length === full.length,
  "won't leave": ({ trace, id, view }) => !trace.hasAskedFor(id, view + 1),
  "has committed": (place) => range(place.view + 1).some((view) => said({ ...place, view }, "commit").length > 0),
};

function votesAddressedTo({ trace, view, id }: Place): number {
  const votes = trace.sent(view).filter(({ kind, from, to }) => kind === "vote" && (to.includes(id) || from === id));
  return distinct(votes.map(({ from }) => from)).length;
}

const CHAINS: Claims = {
  "extends X": ({ trace, id, view }) =>
    trace.sent(view).some(({ kind, from, seq }) => kind === "proposal" && from === id && seq > 1),
  "sends its vote": (place) => said(place, "vote").length > 0,
  "●●● certifies it": (place) => votesAddressedTo(place) >= 3 && !isDown(place),
  "misses 3 votes": (place) => votesAddressedTo(place) === 3 && isDown(place),
  "crashed leader": (place) => isDown(place) && place.view % replicasAt(place).length === place.id,
  timeout: ({ trace, id, view }) => trace.hasAskedFor(id, view + 1),
};

type Block = EventOf<"block-added">;

function ownBlock({ trace, id, step }: Place): Block | undefined {
  return trace.blockOf(id, Number(/round (\d+)/.exec(step.label)?.[1]));
}

/** Whether a replica's block of the round after the leader's links to the leader's block. */
function isVote({ trace, view }: Place, id: number): boolean {
  const leader = trace.all("block-added").find(({ round, isLeader }) => round === view && isLeader);
  return trace.blockOf(id, view + 1)?.links.includes(leader?.block ?? "") === true;
}

function isCertificate(place: Place, id: number): boolean {
  const { trace, view } = place;
  const links = trace.blockOf(id, view + 2)?.links ?? [];
  const voters = replicasAt(place).filter((voter) => isVote(place, voter));
  return voters.filter((voter) => links.includes(trace.blockOf(voter, view + 1)?.block ?? "")).length >= 3;
}

function certifiersOf(place: Place): number {
  return replicasAt(place).filter((id) => isCertificate(place, id)).length;
}

function decisionAt({ trace, id, view }: Place) {
  return trace.all("leader-decided").find(({ replica, round }) => replica === id && round === view);
}

function blocksBehind(trace: Trace, links: readonly string[]): readonly Block[] {
  const blocks = distinct(links).flatMap((link) => trace.all("block-added").find(({ block }) => block === link) ?? []);
  const earlier = blocks.flatMap((each) => each.links);
  return blocks.length === 0 ? [] : [...blocks, ...blocksBehind(trace, earlier)];
}

function reaches(place: Place, name: string): boolean {
  const { trace } = place;
  const first = trace.all("executed").find(({ seq, digest }) => seq === 1 && trace.nameOf(digest) === name);
  return blocksBehind(trace, ownBlock(place)?.links ?? []).some(({ digest }) => digest === first?.digest);
}

const DAGS: Claims = {
  "a block": (place) => ownBlock(place)?.isLeader === false,
  "block with X": (place, name) => place.trace.nameOf(ownBlock(place)?.digest ?? "") === name,
  "anchor|leader's block": (place) => ownBlock(place)?.isLeader === true,
  "reaches only B": (place) => reaches(place, "B") && !reaches(place, "A"),
  "reaches A and B": (place) => reaches(place, "A") && reaches(place, "B"),
  "votes for it": (place) => isVote(place, place.id),
  "no vote": (place) => !isVote(place, place.id),
  certificate: (place) => isCertificate(place, place.id),
  "no certificate": (place) => !isCertificate(place, place.id),
  "jumps over it": (place) => ownBlock(place) === undefined && place.trace.blockOf(place.id, place.view + 3) !== undefined,
  "●●○ too few": (place) => decisionAt(place) === undefined && certifiersOf(place) === 2,
  "(.) of 3 needed": (place, count) => certifiersOf(place) === Number(count),
  "●● commits it": (place) => typeof decisionAt(place)?.block === "string",
  "●○ skips it": (place) => decisionAt(place)?.block === null,
  "from (.*)": (place, list) => idsIn(list).every((id) => isVote(place, id)),
  "misses 1 vote": (place) =>
    replicasAt(place).filter((id) => isVote(place, id)).length === 2 && decisionAt(place)?.block === null,
  "X first": ({ trace, id }, name) => trace.executedBy(id) === name,
};

function isTrue(text: string, place: Place): boolean {
  const claims = place.trace.all("block-added").length > 0 ? DAGS : { ...PROPOSALS, ...VOTES, ...CHAINS };
  return Object.entries(claims).some(([pattern, holds]) => {
    const match = new RegExp(`^(?:${pattern.replace("X", "(Alice|Bob|[A-Z])")})$`).exec(text);
    return match !== null && holds(place, ...match.slice(1));
  });
}

/** The texts in these steps that are false, or have no claim. */
export function falseTexts(steps: readonly DrawnStep[], trace: Trace): readonly string[] {
  return steps.flatMap((step) =>
    step.cells.flatMap(({ words, detail }, id) => {
      const place = { trace, step, id, view: step.view, words: words.text, batch: words.text.split(" ").at(-1) ?? "" };
      const texts = [words.text, detail?.text ?? ""].filter((text) => text !== "" && !isTrue(text, place));
      return texts.map((text) => `${step.label}, replica ${id}: ${text}`);
    }),
  );
}

import type { BoardMove, BoardOpening, Guide } from "@bft/counterexamples/board";
import { ATTACKS } from "./attacks.ts";

/** With `timeout`, the player can also restart a replica. */
export type MoveKind = "lose" | "lie" | "timeout";

/** A protocol that lacks one rule. Its file is that of `bft new protocol --like <name>`. */
export interface BoardLevel {
  readonly name: keyof typeof ATTACKS;
  readonly title: string;
  readonly question: string;
  /** The rule's name, which follows the word "with". */
  readonly rule: string;
  /** What the replicas do instead of the rule. */
  readonly change: string;
  /** Why the rule is there. */
  readonly answer: string;
  /** The later ones give more away. */
  readonly hints: readonly string[];
  readonly liars: readonly number[];
  /** The kind of move that the player gets in this level, and keeps in the later ones. */
  readonly introduces?: MoveKind;
  readonly guide?: Guide;
  /** A published protocol, which has a repair in place of the whole PBFT. */
  readonly isPublished?: true;
}

/** The attacks that need fewer kinds of moves come first, and among those the easier ones. */
export const BOARD_LEVELS: readonly BoardLevel[] = [
  {
    name: "no-commit-phase",
    title: "No commit phase",
    question: "Why is there a commit phase?",
    rule: "a commit phase",
    change: "A replica executes as soon as it has enough prepares.",
    answer:
      "A new primary hears only three replicas, so it can miss the one that had enough prepares. Three commits prove that three had enough, and it can't miss them all.",
    hints: [
      "Let only replica 0 fill its slots for prepares. The next view then knows nothing of Alice.",
      "Lose the pre-prepare to replica 3, and the prepares between replicas 1 and 2.",
    ],
    liars: [],
    introduces: "lose",
  },
  {
    name: "empty-view-change",
    title: "Empty view change",
    question: "What must a view change carry?",
    rule: "full reports",
    change: "A view-change reports no requests.",
    answer:
      "It must report each request for which its sender has enough prepares, because another replica might have executed it. The new primary then proposes it again.",
    hints: [
      "Let only replica 0 get three commits, and watch the next view.",
      "Lose the pre-prepare to replica 3, and the commits from replica 0 to replicas 1 and 2.",
    ],
    liars: [],
  },
  {
    name: "three-replicas",
    title: "Three replicas",
    question: "Why does one liar need four replicas?",
    rule: "four replicas",
    change: "There are three replicas, and two votes are a quorum.",
    answer:
      "A quorum is enough votes to go on. Among three replicas, two quorums may have only the liar in common. Among four, two quorums of three votes always share a correct replica, which votes once.",
    hints: [
      "You are the primary, so you can propose Alice to one replica, and Bob to the other.",
      "Send replica 1 a pre-prepare for Alice, and replica 2 one for Bob. Then fill the empty slot in each row of commits.",
    ],
    liars: [0],
    introduces: "lie",
  },
  {
    name: "trust-the-primary",
    title: "Trust the primary",
    question: "Why does everybody hear every vote?",
    rule: "signed votes as proof",
    change: 'Backups count no commits, but believe the primary when it sends "decided".',
    answer:
      "A lying primary can say that all have voted when nobody has. So each replica counts the votes itself, or asks for the signed votes as proof.",
    hints: [
      "You are the primary, and you need no votes at all.",
      "In the row “decided”, tell one replica Alice, and another one Bob.",
    ],
    liars: [0],
    guide: { rows: ["decided"] },
  },
  {
    name: "no-signatures",
    title: "No signatures",
    question: "Why are messages signed?",
    rule: "signatures",
    change: "A vote counts for the name in it, whoever has sent it.",
    answer:
      "A liar that can vote in the names of others can cast all three votes by itself. With signatures, it has one vote, like everybody else.",
    hints: [
      "Propose Bob to replicas 2 and 3, and add your commit. Propose Alice to replica 1.",
      "Replica 1 needs one more prepare and two more commits for Alice. Send them under different names.",
    ],
    liars: [0],
    guide: {
      thresholds: { prepared: { needs: 2, countsProposal: true }, committed: { needs: 3, countsProposal: false } },
    },
  },
  {
    name: "few-prepares",
    title: "Too few prepares",
    question: "Why aren't f+1 prepares enough?",
    rule: "three prepares",
    change: "Two prepare votes are enough, instead of three.",
    answer:
      "f is the number of liars, here 1. A lying primary and any one backup make two votes, so the next primary gets proofs for Alice and Bob, and may pick either.",
    hints: [
      "Propose Alice to replica 1 and Bob to the others. Send your commit only to replica 2, which then gives Bob the seat.",
      "In view 1, replica 1 has proofs for both, and repeats its own. Give it your commit for Alice.",
    ],
    liars: [0],
    guide: { thresholds: { prepared: { needs: 1, countsProposal: true } } },
  },
  {
    name: "primary-counts-twice",
    title: "The primary counts twice",
    question: "Why does the primary send no prepare?",
    rule: "one vote each",
    change: "A prepare of the primary counts, beside its pre-prepare.",
    answer:
      "The pre-prepare is already the primary's vote. If a lying primary could vote twice, it would need only one backup to prepare a rival request.",
    hints: [
      "Propose Alice to replica 1, and add your prepare. Propose Bob to the others, and send your commit only to replica 2.",
      "In view 1, replica 1 repeats Alice. Send your prepare to replicas 1 and 3, and your commit to replica 1.",
    ],
    liars: [0],
  },
  {
    name: "few-commits",
    title: "Too few commits",
    question: "Why aren't f+1 commits enough?",
    rule: "three commits",
    change: "A replica executes after two commits instead of three.",
    answer:
      "f is the number of liars, here 1. One of two commits can be the liar's. Then just one replica has enough prepares, and a view change can miss that replica.",
    hints: [
      "You need both kinds of moves. Lose prepares so that only replica 0 has enough, and give it your commit.",
      "Send replica 1 an empty view-change, so that it needn't wait for replica 0. Then give it your prepare and your commit for Bob.",
    ],
    liars: [3],
  },
  {
    name: "trust-new-primary",
    title: "Trust the new primary",
    question: "Why do backups check a new primary?",
    rule: "the backups' check",
    change: "Backups vote for whatever a new primary proposes.",
    answer:
      "A new primary can lie, too. So its new-view must pass on three signed reports (view-changes), and backups check that it proposes any reported request again.",
    hints: [
      "You lead view 1. First lose commits, so that only replica 0 gives Alice the seat.",
      "Send replicas 2 and 3 a new-view and a pre-prepare for Bob. Then add your commit.",
    ],
    liars: [1],
  },
  {
    name: "dbft",
    title: "dBFT",
    question: "Has anybody left out the commit phase?",
    rule: "a commit phase",
    change: "NEO's dBFT 1.0 decided after one round of votes, from 2016 to 2019.",
    answer: "It could fork without a liar. dBFT 2.0 has a commit phase, and a replica that has committed never leaves its view.",
    hints: [
      "Nobody has to lie. Let only the speaker get three responses.",
      "Lose the prepare-request to replica 0, and the speaker's response to replicas 2 and 3.",
    ],
    liars: [],
    isPublished: true,
    introduces: "timeout",
  },
  {
    name: "zyzzyva",
    title: "Zyzzyva",
    question: "Which evidence wins in a view change?",
    rule: "the fix",
    change: "In Zyzzyva, all four responses decide at once. But in a view change, any certificate beats mere responses.",
    answer: "The evidence from the latest view must win. This flaw stood in an award-winning paper for ten years.",
    hints: [
      "You need three views. In view 0, let replicas 0 and 3 respond to Alice: with your own response, that is a certificate.",
      "In view 1, let only replica 2 get four responses for Bob, and let nobody else get three.",
      "In view 2, show replica 3 your certificate of view 0 in a view-change. Then vote for Alice.",
    ],
    liars: [1],
    isPublished: true,
  },
];

/** The lessons about PBFT's own rules. */
export const RULE_LESSONS = BOARD_LEVELS.filter(({ isPublished }) => isPublished === undefined);

export function offersMove(level: BoardLevel, kind: MoveKind): boolean {
  return BOARD_LEVELS.findIndex(({ introduces }) => introduces === kind) <= BOARD_LEVELS.indexOf(level);
}

export function attackOn({ name }: BoardLevel): readonly BoardMove[] {
  return ATTACKS[name];
}

/** The name of the file that has the rule. */
export function wholeOf({ name, isPublished }: BoardLevel): string {
  return isPublished ? `${name}-repaired` : "pbft";
}

/** That is time for two views of PBFT, and for three of the published protocols. */
const FAULTS_MS = 14_000;

/** With the rule, the table of messages has the right thresholds. */
export function guideOf({ guide = {}, isPublished }: BoardLevel, hasRule: boolean): Guide {
  return { ...guide, ...(hasRule && { thresholds: {} }), ...(!isPublished && { leaderWord: "primary" }) };
}

export function openingOf({ liars }: BoardLevel, protocol: string): BoardOpening {
  return { protocol, liars, ms: FAULTS_MS, mustFinish: false };
}

import type { BoardMove, Opening } from "@bft/sim/board";
import { ATTACKS } from "./attacks.js";

/** A protocol that lacks one rule. Its file is that of `bft new protocol --like <name>`. */
export interface BoardLevel {
  readonly name: keyof typeof ATTACKS;
  readonly question: string;
  /** What the replicas do instead of the rule. */
  readonly change: string;
  /** Why the rule is there. */
  readonly answer: string;
  /** The later ones give more away. */
  readonly hints: readonly string[];
  readonly liars: readonly number[];
  /** A published protocol, which has a repair in place of the whole PBFT. */
  readonly isPublished?: true;
}

/** The easier attacks come first. */
export const BOARD_LEVELS: readonly BoardLevel[] = [
  {
    name: "three-replicas",
    question: "Why does one liar need four replicas?",
    change: "There are three replicas, and two votes are a quorum.",
    answer:
      "Among three replicas, two quorums may have only the liar in common. Among four, two quorums of three votes always share a correct replica, which votes once.",
    hints: [
      "You are replica 0, the primary. Click a + to send that replica a message.",
      "Send replica 1 a pre-prepare for Alice, and replica 2 one for Bob. Then give each the commit that it waits for.",
    ],
    liars: [0],
  },
  {
    name: "trust-the-primary",
    question: "Why does everybody hear every vote?",
    change: 'Backups count no commits, but believe the primary when it sends "decided".',
    answer:
      "A lying primary can say that all have voted when nobody has. So each replica counts the votes itself, or asks for the signed votes as proof.",
    hints: [
      "You are the primary, and you need no votes at all.",
      "Click a + and choose the message “decided”. Tell one replica Alice, and another one Bob.",
    ],
    liars: [0],
  },
  {
    name: "no-signatures",
    question: "Why are messages signed?",
    change: "A vote counts for the name in it, whoever has sent it.",
    answer:
      "A liar that can vote in the names of others is a whole quorum by itself. With signatures, it has one vote, like everybody else.",
    hints: [
      "Propose Bob to replicas 2 and 3, and add your commit. Propose Alice to replica 1.",
      "Replica 1 needs one more prepare and two more commits for Alice. Send them under different names.",
    ],
    liars: [0],
  },
  {
    name: "no-commit-phase",
    question: "Why is there a commit phase?",
    change: "A replica executes as soon as it has enough prepares.",
    answer:
      "One replica can have enough prepares while the others don't, and a view change can miss that replica. After three commits, no view change can miss the request.",
    hints: [
      "Nobody has to lie. Click a message to lose it. Let only replica 0 get enough prepares.",
      "Lose the pre-prepare to replica 3, and the prepares between replicas 1 and 2.",
    ],
    liars: [],
  },
  {
    name: "empty-view-change",
    question: "What must a view change carry?",
    change: "A view-change reports no requests.",
    answer:
      "It must report each request for which its sender has enough prepares, because another replica might have executed it. The new primary then proposes it again.",
    hints: [
      "Nobody has to lie. Let only replica 0 get three commits, and watch the next view.",
      "Lose the pre-prepare to replica 3, and the commits from replica 0 to replicas 1 and 2.",
    ],
    liars: [],
  },
  {
    name: "few-commits",
    question: "Why aren't f+1 commits enough?",
    change: "A replica executes after two commits instead of three.",
    answer:
      "With f = 1 liar, one of two commits can be the liar's. Then just one replica has enough prepares, and a view change can miss it. Three commits prevent that.",
    hints: [
      "Let only replica 0 be prepared for Alice, and give it your commit.",
      "Send replica 1 an empty view-change, so that it needn't wait for replica 0. Then vote for Bob.",
    ],
    liars: [3],
  },
  {
    name: "few-prepares",
    question: "Why aren't f+1 prepares enough?",
    change: "Two prepare votes are enough, instead of three.",
    answer:
      "With f = 1 liar, two votes can be the liar's and just one more. So two requests can get enough prepares, and a view change can't tell which one was executed.",
    hints: [
      "Propose Alice to replica 1 and Bob to the others. Let only replica 2 execute Bob.",
      "In view 1, replica 1 has proofs for both, and repeats its own. Give it your commit for Alice.",
    ],
    liars: [0],
  },
  {
    name: "primary-counts-twice",
    question: "Why does the primary send no prepare?",
    change: "A prepare of the primary counts, beside its pre-prepare.",
    answer:
      "The pre-prepare is already the primary's vote. If a lying primary could vote twice, it would need only one backup to prepare a rival request.",
    hints: [
      "Propose Alice to replica 1, with your prepare. Propose Bob to the others, and let only replica 2 execute him.",
      "In view 1, replica 1 repeats Alice. Send your prepare to replicas 1 and 3, and your commit to replica 1.",
    ],
    liars: [0],
  },
  {
    name: "trust-new-primary",
    question: "Why do backups check a new primary?",
    change: "Backups vote for whatever a new primary proposes.",
    answer:
      "A new primary can lie, too. So its new-view must pass on three signed reports (view-changes), and backups check that it proposes the request in those reports.",
    hints: [
      "You lead view 1. First let only replica 0 execute Alice.",
      "Send replicas 2 and 3 a new-view and a pre-prepare for Bob. Then add your commit.",
    ],
    liars: [1],
  },
  {
    name: "dbft",
    question: "Has anybody left out the commit phase?",
    change: "NEO's dBFT 1.0 decided after one round of votes, from 2016 to 2019.",
    answer: "It could fork without a liar. dBFT 2.0 has a commit phase, and a replica that has committed never leaves its view.",
    hints: [
      "Nobody has to lie. Let only the speaker get three responses.",
      "Lose the prepare-request to replica 0, and the speaker's response to replicas 2 and 3.",
    ],
    liars: [],
    isPublished: true,
  },
  {
    name: "zyzzyva",
    question: "Which evidence wins in a view change?",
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

export function attackOn({ name }: BoardLevel): readonly BoardMove[] {
  return ATTACKS[name];
}

/** The name of the file that has the rule. */
export function wholeOf({ name, isPublished }: BoardLevel): string {
  return isPublished ? `${name}-repaired` : "pbft";
}

/** That is time for two views of PBFT, and for three of the published protocols. */
const FAULTS_MS = 14_000;

export function openingOf({ liars }: BoardLevel, protocol: string): Opening {
  return { protocol, liars, ms: FAULTS_MS, mustFinish: false };
}

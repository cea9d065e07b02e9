import { slot } from "../../support/fixtures.ts";
import { allFour, at, type Case, faulty, REQUEST, SEQ, waits } from "../support.ts";

/** Cases in which no replica reports the slot, or the cluster cannot order anything. */
export const NUMBERS: readonly Case[] = [
  {
    title: "a request that waits because too few replicas are running",
    subject: REQUEST,
    replicas: [waits, waits, "down", "down"],
    kind: "too-few",
    verdict:
      "request 3:17 has no sequence number yet: 2 of 4 replicas take part, but a quorum of 3 is needed: replicas 2 and 3 are down",
    section: "§3",
    advice: "bft restart 2",
  },
  {
    title: "a request that waits for two more replicas",
    subject: REQUEST,
    replicas: [waits, "down", "down", "down"],
    kind: "too-few",
    verdict:
      "request 3:17 has no sequence number yet: 1 of 4 replicas take part, but a quorum of 3 is needed: replicas 1, 2 and 3 are down",
    section: "§3",
    advice: "bft restart 1,2",
  },
  {
    title: "the silence of all replicas",
    subject: SEQ,
    replicas: allFour("down"),
    kind: "too-few",
    verdict: "sequence number 12 is not known, because no replica answers",
    section: "§3",
    advice: "bft up",
  },
  {
    title: "a request that waits because of a partition",
    subject: REQUEST,
    replicas: [
      { ...waits, links: faulty(0, 4, [2, 3], { cut: true }) },
      { ...waits, links: faulty(1, 4, [2, 3], { cut: true }) },
      { ...waits, links: faulty(2, 4, [0, 1], { cut: true }) },
      { ...waits, links: faulty(3, 4, [0, 1], { cut: true }) },
    ],
    kind: "cut-off",
    verdict: "request 3:17 has no sequence number yet: links are cut, so no quorum of 3 replicas is connected",
    section: "§3",
    cause: "links are cut: replicas 0 and 1 | replicas 2 and 3",
    advice: "bft heal",
  },
  {
    title: "an unused number",
    subject: SEQ,
    replicas: allFour(at(8, [slot(8)])),
    kind: "unused",
    verdict: "sequence number 12 has not been used yet: the next sequence number is 9, and no request is waiting",
    section: "§4.2",
  },
  {
    title: "a number beyond the window",
    subject: { kind: "seq", seq: 300 },
    replicas: allFour(at(8)),
    kind: "beyond-window",
    verdict:
      "sequence number 300 is outside the window: nothing is ordered above H = 256 until a later checkpoint is stable; the next sequence number is 9",
    section: "§4.3",
  },
  {
    title: "a slot that replicas no longer report because there are many newer ones",
    subject: SEQ,
    replicas: allFour(
      at(
        11,
        [...Array(32).keys()].map((i) => slot(20 + i, 4, { executed: false })),
      ),
    ),
    kind: "not-shown",
    verdict: "sequence number 12 is in progress, but the replicas report only newer ones",
    section: "§4.2",
  },
];

// The rates, shares and weights of the adversary and its loop, each with its reason. Random plans have theirs in
// sim/src/random-plans. A number between 0 and 1 is a probability, unless it is a share or a weight. From a list, one
// item is drawn.

import { forgeries, liars, network, restarts } from "./adversary.ts";
import { dag } from "./dag.ts";
import { archive, campaign, confirmations, portfolio, rarities, stale, stalls, yields } from "./driver.ts";
import { machines } from "./machines.ts";
import { adversaries, falseFields, overturn, score, smallSteps, timely, tries, variants } from "./plain.ts";
import { programs } from "./programs.ts";
import { type Changed, type Drawn, drawn } from "./rates.ts";
import { crashPoints, longOutages, oneWayLinks, walks } from "./samplers.ts";

export const TABLE = {
  portfolio,
  archive,
  rarities,
  yields,
  stalls,
  confirmations,
  stale,
  campaign,
  network,
  restarts,
  liars,
  forgeries,
  tries,
  variants,
  score,
  overturn,
  adversaries,
  smallSteps,
  falseFields,
  timely,
  machines,
  dag,
  programs,
  crashPoints,
  longOutages,
  oneWayLinks,
  walks,
};

/** The numbers of one run. */
export type Tuning = Drawn<typeof TABLE>;

/** Some numbers or rates that replace those of the table. */
export type Changes = Changed<typeof TABLE>;

/** Each rate is in the middle of its range. Use this only for the numbers that no run draws and no idea changes. */
export const TUNING: Tuning = drawn(TABLE, () => 0.5);

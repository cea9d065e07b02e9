import { existsSync } from "node:fs";
import { expect } from "chai";
import { isAmong, type Kill } from "./plan.ts";
import { Rehearsal } from "./rehearsal.ts";
import { STEPS } from "./steps.ts";
import { type Outcome, tryOut } from "./trial.ts";

interface Crash {
  readonly step: string;
  readonly kill: Kill;
  /** Who makes the change before which the processes end: replicas from before the step (r0), new ones (n0), or the command. */
  readonly victims: string;
  /** A regular expression for this change. */
  readonly at: string;
  readonly when: string;
}

/** A replica has just created the folder for its next log. */
const FIRST_FILE_OF_LOG = "^(open|writeFile) .*/replica-\\d+/[^/]+/[^/]+$";

/** The most telling crashes. `npm run campaign -- sweep` tries all. Another `cut` of the same step costs least, because it needs no other rehearsal. */
const CRASHES: readonly Crash[] = [
  { step: "replace", kill: "one", victims: "r\\d+", at: FIRST_FILE_OF_LOG, when: "one replica enters the next cluster" },
  { step: "replace", kill: "cut", victims: "r\\d+", at: "^mkdir .*/replica-\\d+/", when: "one replica enters the next cluster" },
  { step: "replace", kill: "cut", victims: "r\\d+", at: "", when: "the replicas begin to change the members" },
  {
    step: "replace",
    kill: "cut",
    victims: "r\\d+",
    at: "^rename \\S+ -> [^/]+/cluster.json",
    when: "the next cluster is about to begin",
  },
];

const WHAT: Readonly<Record<Kill, string>> = {
  one: "one process",
  all: "all processes, one after the other,",
  cut: "everything at once",
  command: "the operator's command",
};

/** Cuts of the same step continue from one rehearsal, one after the other. */
const rehearsals = new Map<string, Promise<Rehearsal>>();

function begin({ step: name, kill, victims, at }: Crash): Promise<Outcome> {
  const step = STEPS[name];
  if (step === undefined) throw new Error(`there is no step ${name}`);
  if (kill !== "cut") return tryOut(step, { kill, victims, points: [], at, countsWrites: false });
  const before = rehearsals.get(name) ?? Rehearsal.of(step);
  const isMeant = (change: Rehearsal["changes"][number]) => isAmong(change.actor, victims) && new RegExp(at).test(change.text);
  const outcome = before.then((rehearsal) => rehearsal.cutBefore(isMeant));
  rehearsals.set(
    name,
    outcome.then(() => before),
  );
  return outcome;
}

describe("a cluster whose members change", () => {
  const outcomes = new Map<Crash, Promise<Outcome>>();

  before(function () {
    // This is how the processes of a trial are found.
    if (!existsSync("/proc/self/environ")) return this.skip();
    // They wait most of the time, so they can all run at once.
    for (const crash of CRASHES) outcomes.set(crash, begin(crash));
  });
  after(async () => {
    for (const rehearsal of rehearsals.values()) await (await rehearsal).close();
  });

  for (const crash of CRASHES)
    it(`survives a crash of ${WHAT[crash.kill]} when ${crash.when}`, async () => {
      const { crashes, problems } = (await outcomes.get(crash)) ?? { crashes: [], problems: [] };
      expect(crashes, "the crash happened").to.not.be.empty;
      expect(problems).to.deep.equal([]);
    });
});

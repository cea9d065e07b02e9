// The programs behind `npm run campaign`, `npm run bench` and `npm run examples`. scripts/launch.ts starts them.

import { readFileSync } from "node:fs";
import { filesIn, inRoot } from "./paths.ts";

type Harness = { file: string; about: string; nodeOptions: readonly string[] };

const harness = (file: string, about: string, ...nodeOptions: string[]): Harness => ({
  file,
  about,
  nodeOptions,
});

const ENDS_LEFTOVERS = "--import=./scripts/lib/leftovers.ts";

/** Without these, the size of the heap would depend on the timing of the collector. */
const STEADY_HEAP = [
  "--expose-gc",
  "--min-semi-space-size=32",
  "--max-semi-space-size=32",
  "--single-threaded-gc",
  "--no-concurrent-array-buffer-sweeping",
];

/** Without one of a script's names, its `usual` program runs. */
export const HARNESSES: Readonly<
  Record<string, { usual?: Harness; takesArguments?: boolean; named: Readonly<Record<string, Harness>> }>
> = {
  campaign: {
    named: {
      mutants: harness("test/regression/mutants/main.ts", "does the simulator find the bugs that we plant in the core?"),
      screens: harness("packages/cli/test/account/campaign.ts", "is everything true that the screens say about new random runs?"),
      sweep: harness("test/campaigns/crashes/main.ts", "does a cluster survive a crash at each of its writes?", ENDS_LEFTOVERS),
      soak: harness("test/campaigns/soak/main.ts", "does a real cluster survive hours of faults?"),
      members: harness("test/campaigns/soak/members.ts", "does a cluster survive reconfigurations under load and faults?"),
      sharing: harness("test/campaigns/soak/sharing.ts", "do calls that share a request execute only once?", ENDS_LEFTOVERS),
      redis: harness("test/campaigns/soak/redis-clients.ts", "do Redis clients count correctly while primaries are killed?"),
      links: harness("test/campaigns/soak/links.ts", "do the memory and the disk of a DAG stay level?", ...STEADY_HEAP),
      nodes: harness("test/toolchains/nodes/proofs.ts", "do twins of real nodes cause evidence and forks?", ENDS_LEFTOVERS),
      power: harness("test/toolchains/nodes/power-proof.ts", "does a power failure lose only unsynced writes?", ENDS_LEFTOVERS),
    },
  },
  bench: {
    usual: harness("bench/index.ts", "how fast are real clusters?", ENDS_LEFTOVERS),
    takesArguments: true,
    named: {
      idle: harness("bench/idle.mjs", "what does an idle cluster cost?"),
      search: harness("bench/search/main.ts", "how soon does the search find known flaws?"),
      flaws: harness("bench/flaws.mjs", "how soon does the search find the published flaws?"),
      reports: harness("bench/reports/main.ts", "how often does a report quote a known mistake?"),
      engines: harness("bench/engines/main.mjs", "does the search find the public bugs of real engines?"),
      stalls: harness("bench/stalls/main.ts", "what does it cost to confirm a stall of an engine?"),
      "etcd-adapter": harness("bench/engines/etcd-raft.mjs", "does the simulator find mistakes in the adapter for etcd?"),
      mistakes: harness("bench/grader/main.ts", "does bft grade notice the usual mistakes of students?"),
      board: harness("bench/board/main.ts", "how soon does the board answer a click?"),
    },
  },
  examples: {
    usual: harness("scripts/examples.ts", "writes the files of docs/examples"),
    named: { film: harness("packages/cli/test/film/record.ts", "records the film of README.md") },
  },
};

/** One line for each name. */
export function namesText(script: string) {
  const named = Object.entries(HARNESSES[script]?.named ?? {});
  return named.map(([name, { about }]) => `  ${name.padEnd(13)} ${about}`).join("\n");
}

/** What a program is for, and its commands in the manual. */
export function helpText(script: string, name: string) {
  const { about, file } = HARNESSES[script]?.named[name] ?? {};
  const command = new RegExp(`npm run ${script} -- ${name}(?![\\w-])[^\`\n]*`, "g");
  const examples = filesIn(inRoot("docs"))
    .filter((page) => page.endsWith(".md"))
    .flatMap((page) => {
      const found = new Set(readFileSync(inRoot("docs", page), "utf8").match(command));
      return found.size === 0 ? [] : [`docs/${page}:`, ...Array.from(found, (line) => `  ${line}`)];
    });
  return [`${name}: ${about}`, "", ...examples, `${file} reads the arguments.`].join("\n");
}

/** Where each page of the manual is, within `docs`. A page keeps its name when it moves. */
export const PAGES = {
  "which-test": "start/which-test.md",
  guarantees: "start/guarantees.md",
  upgrading: "start/upgrading.md",
  results: "results.md",
  passes: "reference/passes.md",

  lecture: "learn/lecture.md",
  play: "learn/play.md",
  classics: "learn/classics.md",

  dashboard: "clusters/dashboard.md",
  faults: "clusters/faults.md",
  inspect: "clusters/inspect.md",
  experiments: "clusters/experiments.md",
  services: "clusters/services.md",
  clients: "clusters/clients.md",
  operate: "clusters/operate.md",

  "tutorial-protocol": "protocols/tutorial.md",
  protocols: "protocols/from-a-paper.md",
  idioms: "protocols/idioms.md",
  "single-shot": "protocols/single-shot.md",

  test: "testing/ci.md",
  stories: "testing/counterexamples.md",
  "write-a-transcript": "testing/write-a-transcript.md",
  mutants: "testing/mutants.md",
  explore: "testing/search.md",

  engine: "engines/adapters.md",
  "engine-lies": "engines/lies.md",
  "adapter-protocol": "reference/adapter-protocol.md",
  "engine-debug": "engines/debug.md",
  "engine-rust": "engines/rust.md",

  nodes: "nodes/tutorial.md",
  "app-simulation": "nodes/simulation.md",
  cosmos: "nodes/cosmos.md",
  "node-clusters": "nodes/real-nodes.md",
  crashes: "nodes/crashes.md",
  "node-files": "nodes/custom.md",

  glossary: "reference/glossary.md",
  checkers: "reference/checkers.md",
  runtime: "reference/runtime.md",
  scenarios: "reference/scenarios.md",
  "trace-format": "reference/trace-format.md",
  "history-format": "reference/history-format.md",
  "cluster-directory": "reference/cluster-directory.md",
  metrics: "reference/metrics.md",
  commands: "reference/commands.md",
  lies: "reference/lies.md",
  refused: "reference/refused.md",
  "protocol-types": "reference/protocol-types.md",
  "lie-types": "reference/lie-types.md",
  "service-types": "reference/service-types.md",
  "node-types": "reference/node-types.md",
  "client-types": "reference/client-types.md",
} as const;

export type PageName = keyof typeof PAGES;

/** The path of a page, from the top of a clone or of the installed package. */
export function manualPage(name: PageName): string {
  return `docs/${PAGES[name]}`;
}

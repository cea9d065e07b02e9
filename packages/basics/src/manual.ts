/**
 * Where each page of the manual is, within `docs`. A page keeps its name when it moves. Files that people have copied
 * from earlier releases cite `docs/<name>.md`, so the website redirects that address, and a page lists the new places.
 */
export const PAGES = {
  why: "start/why.md",
  "which-test": "start/which-test.md",

  lecture: "learn/lecture.md",
  play: "learn/play.md",
  board: "learn/board.md",
  classics: "learn/classics.md",
  flaws: "learn/flaws.md",
  questions: "learn/questions.md",

  dashboard: "clusters/dashboard.md",
  byzantine: "clusters/byzantine.md",
  "link-faults": "clusters/link-faults.md",
  explain: "clusters/explain.md",
  evidence: "clusters/evidence.md",
  charts: "clusters/charts.md",
  replay: "clusters/replay.md",
  experiments: "clusters/experiments.md",
  services: "clusters/services.md",
  client: "clusters/client.md",
  gateway: "clusters/gateway.md",
  machines: "clusters/hosts.md",
  members: "clusters/members.md",
  backups: "clusters/backups.md",
  compatibility: "clusters/compatibility.md",

  "tutorial-protocol": "protocols/tutorial.md",
  protocols: "protocols/from-a-paper.md",
  decisions: "protocols/certificates.md",
  idioms: "protocols/idioms.md",
  dag: "protocols/dag.md",
  stakes: "protocols/stakes.md",
  "fault-budgets": "protocols/fault-budgets.md",
  "classics-interface": "protocols/single-shot.md",
  "classics-search": "protocols/single-shot-search.md",
  "classic-clusters": "protocols/single-shot-clusters.md",

  test: "testing/ci.md",
  stories: "testing/counterexamples.md",
  stalls: "testing/stalls.md",
  transcripts: "testing/regressions.md",
  "write-a-transcript": "testing/write-a-transcript.md",
  sharding: "testing/sharding.md",
  mutants: "testing/mutants.md",
  explore: "testing/search.md",
  simulator: "testing/simulator.md",
  slowdown: "testing/slowdown.md",

  "tutorial-engine": "engines/tutorial.md",
  engine: "engines/adapters.md",
  "engine-lies": "engines/lies.md",
  "engine-chains": "engines/chains.md",
  "adapter-protocol": "reference/adapter-protocol.md",
  "engine-search": "engines/search.md",
  "engine-rust": "engines/rust.md",
  "engine-crashes": "engines/crash-only.md",

  nodes: "nodes/tutorial.md",
  "test-nodes": "nodes/random-faults.md",
  crashes: "nodes/crashes.md",
  "power-failures": "nodes/power-failures.md",
  "node-files": "nodes/custom.md",

  glossary: "reference/glossary.md",
  checkers: "reference/checkers.md",
  runtime: "reference/runtime.md",
  "bft-test": "reference/bft-test.md",
  "report-legend": "reference/report-legend.md",
  "transcript-format": "reference/transcript-format.md",
  "dashboard-legend": "reference/dashboard-legend.md",
  "node-clusters": "reference/node-clusters.md",
  modules: "reference/modules.md",
  scenarios: "reference/scenarios.md",
  "trace-format": "reference/trace-format.md",
  "history-format": "reference/history-format.md",
  "cluster-directory": "reference/cluster-directory.md",
  metrics: "reference/metrics.md",
  "earlier-releases": "reference/earlier-releases.md",
  addresses: "reference/addresses.md",
  commands: "reference/commands.md",
  lies: "reference/lies.md",
  refused: "reference/refused.md",
  "protocol-types": "reference/protocol-types.md",
  "lie-types": "reference/lie-types.md",
  "service-types": "reference/service-types.md",
  "node-types": "reference/node-types.md",
  "client-types": "reference/client-types.md",

  engines: "results/engines.md",
  performance: "results/performance.md",
  "report-results": "results/reports.md",
  "experiments-accuracy": "results/accuracy.md",
} as const;

export type PageName = keyof typeof PAGES;

/** The path of a page, from the top of a clone or of the installed package. */
export function manualPage(name: PageName): string {
  return `docs/${PAGES[name]}`;
}

import { type Section, sectionMarkdown } from "./report.js";

/** Where and how the figures of a page were measured. */
export interface Origin {
  readonly command: string;
  readonly date: string;
  readonly commit: string;
  readonly machine: string;
  /** True if other programs kept the machine busy when the run began. */
  readonly wasBusy: boolean;
  readonly isQuick: boolean;
}

/** Returns the text of a page such as docs/results/performance.md. All its figures come from one run. */
export function page(origin: Origin, sections: readonly Section[]): string {
  const { command, date, commit, machine, wasBusy, isQuick } = origin;
  const sentences = [
    `One run on ${date}, of commit ${commit}, on ${machine}.`,
    "Servers and clients share these cores, so trust the ratios more than the figures.",
    "Don't compare figures of different runs: on another day, the same virtual machine can run both bft and etcd three times as slowly.",
    ...(wasBusy ? ["**Other programs kept the machine busy, so only CPU times mean something.**"] : []),
    ...(isQuick ? ["**This was a quick run, with a few short measurements.**"] : []),
  ];
  return `# Performance${sections.length === 1 ? (sections[0]?.topic ?? "") : ""}

This page shows the latency, throughput and CPU time of real clusters. The following command measures them, and writes the page:

\`\`\`
${command}
\`\`\`

${sentences.join("\n")}
\`npm run bench -- --help\` lists all benchmarks, and [the profile](../maintainers/performance-profile.md) says where the time goes.
To measure your own cluster, use [\`bft bench\`](../clusters/charts.md#measure-a-cluster) or an [experiment](../clusters/experiments.md). [The search's benchmark](../maintainers/search-benchmark.md) has the speed of the search.

${sections.map(sectionMarkdown).join("\n")}`;
}

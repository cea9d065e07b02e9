import { type Section, sectionMarkdown } from "./report.ts";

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

const WHOLE_PAGE = {
  title: "Performance",
  introduction: "This page shows the latency, throughput and CPU time of real clusters.",
};

/** Returns the text of a page such as docs/results/performance.md. All its figures come from one run. */
export function page(origin: Origin, sections: readonly Section[]): string {
  const { command, date, commit, machine, wasBusy, isQuick } = origin;
  const sentences = [
    `One run on ${date}, of commit ${commit}, on ${machine}.`,
    "Servers and clients share these cores, so trust the ratios more than the figures, which [vary between runs](variation.md).",
    ...(wasBusy ? ["**Other programs kept the machine busy, so only CPU times mean something.**"] : []),
    ...(isQuick ? ["**This was a quick run, with a few short measurements.**"] : []),
  ];
  const { title, introduction } = (sections.length === 1 ? sections[0]?.ownPage : undefined) ?? WHOLE_PAGE;
  return `# ${title}

${introduction} The following command runs the measurements, and writes the page:

\`\`\`
${command}
\`\`\`

${sentences.join("\n")}
[The profile](../maintainers/performance-profile.md) says where the time goes. To measure your own cluster, use [\`bft bench\`](../clusters/experiments.md#measure-a-cluster).

${sections.map(sectionMarkdown).join("\n")}`;
}

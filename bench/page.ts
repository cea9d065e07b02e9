import { type Section, sectionMarkdown } from "./report.ts";

/** Where and how the figures were measured. */
export interface Origin {
  readonly command: string;
  readonly date: string;
  readonly commit: string;
  readonly machine: string;
  /** True if other programs kept the machine busy when the run began. */
  readonly wasBusy: boolean;
  readonly isQuick: boolean;
}

const MARKED = /(?<=^<!-- bench -->\n).*?(?=^<!-- \/bench -->$)/ms;

/** Returns a page such as docs/results.md with the figures of one run between its marks. @throws if it has no marks */
export function withFigures(page: string, origin: Origin, sections: readonly Section[]): string {
  if (!MARKED.test(page)) throw new Error("the page needs the lines <!-- bench --> and <!-- /bench -->, for the figures");
  const { command, date, commit, machine, wasBusy, isQuick } = origin;
  const sentences = [
    `One run on ${date}, of commit ${commit}, on ${machine}.`,
    ...(wasBusy ? ["**Other programs kept the machine busy, so only CPU times mean something.**"] : []),
    ...(isQuick ? ["**This was a quick run, with a few short measurements.**"] : []),
  ];
  const parts = [`\`\`\`\n${command}\n\`\`\`\n`, `${sentences.join("\n")}\n`, ...sections.map(sectionMarkdown)];
  return page.replace(MARKED, () => parts.join("\n"));
}

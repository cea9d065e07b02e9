import { CommandHelp, Help } from "@oclif/core";

/** Prints the description once and in full. oclif would repeat the summary, or show only the last line. */
class BftCommandHelp extends CommandHelp {
  protected override description(): string | undefined {
    return this.command.description === undefined ? undefined : this.wrap(this.command.description);
  }
}

// biome-ignore lint/style/noDefaultExport: oclif loads a help class by its default export
export default class BftHelp extends Help {
  protected override CommandHelpClass = BftCommandHelp;
}

import { type Command, Help } from "@oclif/core";
import { allCommandsLines, commandLines, overviewLines, topicLines } from "./command-line/help-lines.ts";
import { type Line, painter, wantsColour } from "./terminal/line.ts";
import { columnsOf, wantsAscii } from "./terminal/rows.ts";

/** Beyond this, sentences are hard to read. */
const COLUMNS_MAX = 120;
/** oclif assumes as many for a narrower terminal. */
const COLUMNS_MIN = 40;

/** oclif finds the command or topic. Its own pages are three times as long as ours. */
// biome-ignore lint/style/noDefaultExport: oclif loads a help class by its default export
export default class BftHelp extends Help {
  #showsAll = false;

  override showHelp(argv: string[]): Promise<void> {
    this.#showsAll = argv.includes("--all") || argv[0] === "all";
    return super.showHelp(argv[0] === "all" ? [] : argv);
  }

  protected override async showRootHelp(): Promise<void> {
    this.#print(this.#showsAll ? allCommandsLines(this.config.commands, this.#columns()) : overviewLines(this.#columns()));
  }

  protected override async showTopicHelp({ name, description = "" }: { name: string; description?: string }): Promise<void> {
    this.#print(topicLines(description, this.#commandsIn(name), this.#columns()));
  }

  override async showCommandHelp(command: Command.Loadable): Promise<void> {
    this.#print(commandLines(command, this.#commandsIn(command.id), this.#columns()));
  }

  #commandsIn(topic: string): readonly Command.Loadable[] {
    return this.config.commands.filter(({ id }) => id.startsWith(`${topic}:`));
  }

  #columns(): number {
    const ofPipe = process.stdout.isTTY ? null : columnsOf(process.stdout, process.env);
    return Math.min(ofPipe === null ? this.opts.maxWidth : Math.max(ofPipe, COLUMNS_MIN), COLUMNS_MAX);
  }

  #print(lines: readonly Line[]): void {
    const paint = painter(wantsColour(process.stdout, process.env) ? "colour" : "text", wantsAscii(process.env));
    this.log(lines.map((line) => paint(line).trimEnd()).join("\n"));
  }
}

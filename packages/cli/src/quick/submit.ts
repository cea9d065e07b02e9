import { runBundledCommand } from "../command-line/command-line.ts";
import Submit from "../commands/submit.ts";

void runBundledCommand("submit", Submit);

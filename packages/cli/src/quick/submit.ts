import { runBundledCommand } from "../command-line/command-line.js";
import Submit from "../commands/submit.js";

void runBundledCommand("submit", Submit);

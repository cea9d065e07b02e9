import { runBundledCommand } from "../command-line/command-line.ts";
import Status from "../commands/status.ts";

void runBundledCommand("status", Status);

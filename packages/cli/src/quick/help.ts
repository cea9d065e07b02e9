import { runCommandLine } from "../command-line/command-line.ts";
import Help from "../help.ts";

void runCommandLine((argv, config) => new Help(config).showHelp(argv));

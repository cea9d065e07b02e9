// Builds everything, and then runs one of the programs in lib/harnesses.ts: `launch.ts script [name] [arguments]`.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { build, keepThisBuild } from "./build.ts";
import { exitCodeOf } from "./lib/child.ts";
import { HARNESSES, helpText, namesText } from "./lib/harnesses.ts";
import { runMain, UserError } from "./lib/say.ts";

const LOADER = "--import=./test/support/loader.ts";

await runMain(async () => {
  const [script = "", ...typed] = process.argv.slice(2);
  const { usual, takesArguments, named } = HARNESSES[script] ?? { named: {} };
  const [name = "--list"] = typed;
  const fallback = typed.length === 0 || takesArguments ? usual : undefined;
  const isNamed = Object.hasOwn(named, name);
  const harness = isNamed ? named[name] : fallback;
  if (harness === undefined) {
    if (!["--list", "--help", "-h"].includes(name))
      throw new UserError(`there is no ${script} "${name}"; choose from: ${Object.keys(named).join(", ")}`);
    console.log(`usage: npm run ${script} -- <name> [arguments]\n\n${namesText(script)}`);
    return 0;
  }
  if (isNamed && typed.some((arg) => arg === "--help" || arg === "-h")) {
    console.log(helpText(script, name));
    return 0;
  }
  await build();
  keepThisBuild();
  const { nodeOptions, file } = harness;
  const child = spawn(process.execPath, [LOADER, ...nodeOptions, file, ...typed.slice(isNamed ? 1 : 0)], { stdio: "inherit" });
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => child.kill(signal));
  const [code, signal] = await once(child, "exit");
  return exitCodeOf(code, signal);
});

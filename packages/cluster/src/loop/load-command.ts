import { spawn } from "node:child_process";
import { GUARDED, oneLine } from "@bft/nodes";

const LINE_MAX = 1 << 20;
const STDERR_MAX = 4_096;

/** Runs the user's command, and yields the lines that it prints. It ends with this process, even after `kill -9`. */
export async function* linesOf(command: string, env: Readonly<Record<string, string>>, signal: AbortSignal) {
  const child = spawn("/bin/sh", ["-c", GUARDED, "sh", "/bin/sh", "-c", command], {
    env: { ...process.env, ...env },
    detached: true,
    stdio: ["ignore", "pipe", "pipe", "pipe"],
  });
  // The guard then kills all processes of the command.
  const end = () => void child.stdio[3]?.destroy();
  child.on("exit", end);
  signal.addEventListener("abort", end);
  const closed = new Promise<string | null>((resolve) => {
    child.on("error", ({ message }) => resolve(message));
    child.on("close", (code, name) => resolve(code === 0 ? null : (name ?? `exit code ${code}`)));
  });
  let stderr = "";
  child.stderr?.on("data", (chunk: Buffer) => {
    stderr = `${stderr}${chunk}`.slice(-STDERR_MAX);
  });
  try {
    let hasPrinted = false;
    for await (const line of split(child.stdout?.setEncoding("utf8") ?? [])) {
      if (line.trim() === "") continue;
      hasPrinted = true;
      yield line;
    }
    const failure = await closed;
    if (failure !== null) throw new Error(`the command of --load has ended with ${failure}${stderr && `: ${oneLine(stderr)}`}`);
    if (!hasPrinted) throw new Error("the command of --load has printed nothing; it must print one operation in each line");
  } finally {
    signal.removeEventListener("abort", end);
    end();
  }
}

/** Unlike `readline`, this bounds a line, and lets a fast command wait. */
async function* split(chunks: AsyncIterable<string> | Iterable<string>) {
  let rest = "";
  for await (const chunk of chunks) {
    const lines = (rest + chunk).split(/\r?\n/);
    if (lines.some(({ length }) => length > LINE_MAX))
      throw new Error("the command of --load has printed a line of more than 1 MB");
    rest = lines.pop() ?? "";
    yield* lines;
  }
  yield rest;
}

// Reads /proc, as proc(5) describes it. On other systems than Linux, and for a process that has ended, all is empty.
import { orNull } from "./errors.ts";
import { namesIn, numbersIn, textIfThere } from "./files.ts";

type Process = number | string;

export const processIds = (): readonly number[] => numbersIn(namesIn("/proc"), /^(\d+)$/);
export const threadsOf = (pid: Process): readonly string[] => namesIn(`/proc/${pid}/task`);
export const procText = (pid: Process, name: string): string => orNull(() => textIfThere(`/proc/${pid}/${name}`)) ?? "";

/** Throws if the file can't be read. `ticks` is the process's CPU time, and `endedTicks` that of ended children. */
export function statOf(pid: Process) {
  const text = textIfThere(`/proc/${pid}/stat`);
  if (text === null) return null;
  // Field 2 is the command's name in parentheses, which can contain anything.
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const at = (field: number) => Number(fields[field - 3] ?? 0);
  const [ticks, endedTicks] = [at(14) + at(15), at(16) + at(17)];
  return { state: fields[0], group: at(5), foregroundGroup: at(8), ticks, endedTicks, started: fields[22 - 3] ?? "" };
}

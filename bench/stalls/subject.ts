// The ticking engine: the correct toy of adapters/go-chained, driven by ticks of 100 ms, and with heartbeats.
import { execFileSync } from "node:child_process";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { inProject } from "../../test/support/project.ts";

type SourceEdit = readonly [file: string, before: string | RegExp, after: string];

const ENGINE = "engine/engine.go";

const TICKING: readonly SourceEdit[] = [
  [ENGINE, "ViewTimeout = 300", "ViewTimeout = 600"],
  [ENGINE, "*time.Timer", "countdown"],
  [ENGINE, /\n\/\/ after replaces.*/s, ""],
  [ENGINE, "r.enter(1, nil)", "$&\n\tgo r.tickForEver()"],
  [ENGINE, "r.timeOutAfter(2 * pause)", "r.timeOutAfter(ViewTimeout)"],
  [ENGINE, "case p.Vote != nil:", "case p.Heartbeat != nil:\n\t\tr.onHeartbeat(p.Heartbeat)\n\t$&"],
  ["engine/messages.go", "type Packet struct {", '$&\n\tHeartbeat *Heartbeat `json:",omitempty"`\n'],
  [
    "adapter.go",
    "case p.Fetched != nil:",
    'case p.Heartbeat != nil:\n\t\tm.Type, m.Certifies = "heartbeat", p.Heartbeat.Lock.Block\n\t$&',
  ],
];

/** A replica ignores the timeouts of later views. If only some have left a view, neither group has a quorum. */
const STALL: SourceEdit = [ENGINE, "if t.Signature.LockView != t.Lock.View", "$& || t.View > r.view"];

/** Builds `replica` in this new folder, with the kit of the checkout. */
export function buildTickingEngine(folder: string, variant: "correct" | "stalling", checkout = inProject()): void {
  const skeleton = ["new", "adapter", basename(folder), "--like", "go-chained"];
  execFileSync(join(checkout, "bft"), skeleton, { cwd: dirname(folder), stdio: "pipe" });
  copyFileSync(inProject("bench/stalls/ticks.go"), join(folder, "engine/ticks.go"));
  for (const [file, before, after] of variant === "correct" ? TICKING : [...TICKING, STALL]) {
    const source = readFileSync(join(folder, file), "utf8");
    const changed = source.replace(before, after);
    if (changed === source) throw new RangeError(`${file} of go-chained lacks ${before}`);
    writeFileSync(join(folder, file), changed);
  }
  execFileSync(join(folder, "build.sh"));
}

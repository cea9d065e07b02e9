import { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Random } from "@bft/basics/random";

export const DAMAGES = ["truncated", "emptied", "random bytes", "flipped bits", "missing"] as const;
export type Damage = (typeof DAMAGES)[number];

/** Damages a file of a replica that is down: a segment of its log, or its saved state. */
export function damageReplica(folder: string, what: "log" | "state", how: Damage, seed: number): void {
  const random = new Random(seed);
  const logs = readdirSync(folder).filter((name) => /^protocol-\d+\.log$/.test(name));
  damageFile(join(folder, what === "log" ? random.pick(logs) : "state"), how, random);
}

function damageFile(file: string, how: Damage, random: Random): void {
  const bytes = readFileSync(file);
  switch (how) {
    case "truncated":
      return truncateSync(file, random.below(bytes.length));
    case "emptied":
      return truncateSync(file, 0);
    case "missing":
      return rmSync(file);
    case "random bytes": {
      const from = random.below(bytes.length);
      for (let at = from; at < Math.min(bytes.length, from + 4096); at++) bytes[at] = random.below(256);
      return writeFileSync(file, bytes);
    }
    case "flipped bits":
      for (let flip = 0; flip < 16; flip++) {
        const at = random.below(bytes.length);
        bytes[at] = (bytes[at] ?? 0) ^ (1 << random.below(8));
      }
      return writeFileSync(file, bytes);
  }
}

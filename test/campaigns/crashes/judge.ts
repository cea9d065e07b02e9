import { readdirSync } from "node:fs";
import { join } from "node:path";
import { reasonOf } from "@bft/basics/errors";
import type { CheckReport } from "../../support/check-report.ts";
import type { Scene } from "./scene.ts";
import type { Step } from "./step.ts";

/** Returns everything that is wrong with the cluster after its restart. `needed` are replicas that must help. */
export async function problemsOf(scene: Scene, data: Step["data"], needed: readonly number[]): Promise<readonly string[]> {
  const after = { "get after": "1" };
  const problems = await wrongAnswers(scene, "", "set after 1", { ...data, ...after });
  const isServing = problems.length === 0;
  problems.push(...(await accusations(scene)));
  if (!isServing) return problems;
  const { replicas, faults } = await scene.config();
  // The lowest ids lead at first. Without them, the cluster would have to choose a new leader.
  const ids = replicas.map(({ id }) => id).filter((id) => !needed.includes(id));
  const others = ids.slice(-faults);
  await scene.killReplicas(others);
  return [...problems, ...(await wrongAnswers(scene, `without replica ${others.join(", ")}: `, "set later 1", after))];
}

/** Submits a write, and then reads. */
async function wrongAnswers(scene: Scene, when: string, write: string, expected: Step["data"]): Promise<string[]> {
  try {
    const [, ...results] = await scene.submit(write, ...Object.keys(expected));
    return Object.entries(expected).flatMap(([operation, result], i) =>
      results[i] === result ? [] : [`${when}"${operation}" returns ${results[i]}, not ${result}`],
    );
  } catch (error) {
    return [`${when}does not serve: ${reasonOf(error).split("\n")[0]}`];
  }
}

/** No replica lies, so nobody may be accused, in this cluster and in the earlier ones. */
async function accusations(scene: Scene): Promise<readonly string[]> {
  const earlier = join(scene.dir, "earlier");
  const found: string[] = [];
  for (const dir of [scene.dir, ...numbered(earlier).map((name) => join(earlier, name))]) {
    const { stdout, stderr } = await scene.run("check", "--json", "--dir", dir);
    const where = `bft check${dir === scene.dir ? "" : ` of ${dir.slice(scene.dir.length + 1)}`}`;
    try {
      const { checks, liars } = JSON.parse(stdout) as CheckReport;
      if (liars.length > 0) found.push(`${where} accuses replica ${liars.join(", ")}`);
      for (const { name, verdict, why } of checks)
        if (verdict === "violated") found.push(`${where}: ${name} is violated: ${why}`);
    } catch {
      found.push(`${where} fails: ${stderr.trim()}`);
    }
  }
  const evidence = await scene.run("evidence", "--json");
  if (!/"proofs":\[\]/.test(evidence.stdout))
    found.push(`bft evidence: ${evidence.stdout.slice(0, 200)}${evidence.stderr.trim()}`);
  return found;
}

function numbered(folder: string): readonly string[] {
  try {
    return readdirSync(folder).filter((name) => /^\d+$/.test(name));
  } catch {
    return [];
  }
}

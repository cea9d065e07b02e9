import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { namesIn } from "@bft/replica";
import { composeFiles } from "./compose.js";
import type { Deployment } from "./deployment.js";
import { kubernetesFiles } from "./kubernetes.js";
import { systemdFiles } from "./systemd.js";

const TOOLS = { systemd: systemdFiles, compose: composeFiles, kubernetes: kubernetesFiles } as const;
export type Tool = keyof typeof TOOLS;
export const MAIN_FILES: Readonly<Record<Tool, string>> = {
  systemd: "*/bft*.service",
  compose: "compose.yaml",
  kubernetes: "kubernetes.yaml",
};

export function toolsIn(dir: string): readonly Tool[] {
  const units = namesIn(dir).flatMap((name) => namesIn(path.join(dir, name)).filter((file) => /^bft.*\.service$/.test(file)));
  const tools = Object.keys(MAIN_FILES) as Tool[];
  return tools.filter((tool) => (tool === "systemd" ? units.length > 0 : existsSync(path.join(dir, MAIN_FILES[tool]))));
}

export function writeDeployment(tool: Tool, deployment: Deployment): void {
  for (const [name, text] of Object.entries(TOOLS[tool](deployment))) {
    const file = path.join(deployment.dir, name);
    mkdirSync(path.dirname(file), { recursive: true });
    // Some of the files contain keys.
    writeFileSync(file, text, { mode: 0o600 });
  }
}

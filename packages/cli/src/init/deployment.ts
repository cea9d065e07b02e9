import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { namesIn } from "@bft/basics/files";
import { keepManifestOutOfGit, type ReplicaDriver } from "@bft/replica";
import type { Address } from "../command-line/address.ts";
import { composeFile, DOCKERFILE, IMAGE_FOLDER, kubernetesFile } from "./containers.ts";

export const MAIN_FILES = { systemd: "*/bft*.service", compose: "compose.yaml", kubernetes: "kubernetes.yaml" };
type Tool = keyof typeof MAIN_FILES;
export const TOOLS = Object.keys(MAIN_FILES) as readonly Tool[];

export function toolsIn(dir: string): readonly Tool[] {
  const units = namesIn(dir).flatMap((name) => namesIn(path.join(dir, name)).filter((file) => /^bft.*\.service$/.test(file)));
  return TOOLS.filter((tool) => (tool === "systemd" ? units.length > 0 : existsSync(path.join(dir, MAIN_FILES[tool]))));
}

interface Deployment {
  readonly dir: string;
  readonly hosts: readonly ReplicaDriver[];
  /** The end of each folder's name on the hosts. It keeps the new folders apart from those of an older cluster. */
  readonly suffix?: string;
  readonly clusterId?: string;
}

export function writeDeployment(tool: Tool, { dir, hosts, suffix, clusterId = "" }: Deployment): void {
  if (tool === "systemd") {
    for (const [id, host] of hosts.entries()) writeUnit(hosts, id, { ...host, folder: path.join(dir, host.folder) }, suffix);
    return;
  }
  const text = tool === "compose" ? composeFile(hosts, clusterId) : kubernetesFile(dir, hosts, clusterId);
  write(path.join(dir, IMAGE_FOLDER, "Dockerfile"), DOCKERFILE);
  write(path.join(dir, MAIN_FILES[tool]), text);
  keepManifestOutOfGit(dir);
}

function write(file: string, text: string): void {
  mkdirSync(path.dirname(file), { recursive: true });
  // Some of the files contain keys.
  writeFileSync(file, text, { mode: 0o600 });
}

/**
 * A restored cluster's units have the same names as the old cluster's.
 * They overwrite the old units, so the old replicas stay down.
 */
export function writeUnit(replicas: readonly Address[], id: number, own: ReplicaDriver, suffix = ""): string {
  // Replicas that share a host need different names for their units and folders.
  const name = replicas.every((other, at) => at === id || other.host !== own.host) ? "bft" : `bft-${own.port}`;
  const folder = name + suffix;
  const text = `# Copy this folder to /var/lib/${folder} on its host, and this file to /etc/systemd/system. Then run there:
#   useradd --system bft
#   systemctl enable ${name}
#   systemctl restart ${name}
# All users must be able to run bft. In a clone of its repository, run npm pack. Copy the file that it writes to the host, and run there:
#   npm install --global ./bft-cli-*.tgz
# If Node.js comes from nvm, only you can run both. Then also copy them for the others:
#   node=$(dirname $(dirname $(readlink -f $(which node)))); cp -r $node/bin $node/lib /usr/local
[Unit]
Description=Replica ${id} of a bft cluster
Wants=network-online.target
After=network-online.target

[Service]
ExecStart=/usr/bin/env bft run --dir /var/lib/${folder}
User=bft
StateDirectory=${folder}
StateDirectoryMode=0700
# After it has been removed from the cluster, it ends without an error, or refuses to start with status 2. 126 and 127 mean that this user cannot run bft.
Restart=on-failure
RestartPreventExitStatus=2 126 127
RestartSec=3
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes

[Install]
WantedBy=multi-user.target
`;
  const file = path.join(own.folder, `${name}.service`);
  // After an interrupted change of the members, the user may have edited the unit.
  if (!existsSync(file)) write(file, text);
  return file;
}

import path from "node:path";
import { titleOf } from "@bft/core/protocols";
import {
  addressText,
  type CreateHostFoldersOptions,
  continuing,
  createHostFolders,
  isLoopback,
  OPERATOR_FOLDER,
  readBackup,
  shellWord,
} from "@bft/replica";
import type { Output } from "../command-line/output.js";
import { type Line, span } from "../terminal/line.js";
import { counted } from "../terminal/text.js";
import { serviceToReplicate } from "../up/own-service.js";
import { MAIN_FILES, type Tool, writeDeployment } from "./deployment/write.js";
import { copyCommand, hostsOf } from "./hosts.js";

interface InitRequest extends Omit<CreateHostFoldersOptions, "hosts" | "service"> {
  readonly hosts: string;
  readonly port: number;
  readonly service?: string | undefined;
  readonly backup?: string | undefined;
  readonly tools: readonly Tool[];
}

export async function runInit(request: InitRequest, output: Pick<Output, "object" | "lines">): Promise<void> {
  const { dir } = request;
  const hosts = hostsOf(request.hosts, request.port);
  const operator = path.join(dir, OPERATOR_FOLDER);
  const kept = request.backup === undefined ? null : continuing(readBackup(request.backup), operator);
  const service =
    kept === null || request.service !== undefined ? await serviceToReplicate(request.service ?? "kv") : kept.service;
  // Never keep `--auth none` from a backup, because any machine could then speak for all others.
  const auth = kept?.auth === "none" ? "signatures" : kept?.auth;
  // If the data comes from a backup, the hosts probably still have the folders of the old cluster. So use other names.
  const suffixOf = (clusterId: string) => (kept === null ? "" : `-${clusterId.slice(0, 6)}`);
  const config = await createHostFolders({
    ...request,
    ...(kept && { ...kept, auth, faults: request.faults }),
    hosts,
    service,
    finish: (unfinished, { clusterId }) => {
      const deployment = { dir: unfinished, hosts, clusterId, suffix: suffixOf(clusterId) };
      for (const tool of request.tools) writeDeployment(tool, deployment);
    },
  });
  const { clusterId, protocol, faults, service: name } = config;
  const replicas = hosts.map((host, id) => ({ id, address: addressText(host), folder: path.join(dir, host.folder) }));
  output.object({ clusterId, protocol, service: name, faults, replicas, operator });
  const settings = `${titleOf(protocol)}, f = ${faults}, service ${name}`;
  const files = request.tools.map((tool) => path.join(dir, MAIN_FILES[tool]));
  const width = Math.max(...[operator, ...files, ...replicas.map(({ folder }) => folder)].map(({ length }) => length));
  const row = (folder: string, text: string): Line => [span(`  ${folder.padEnd(width)}`, "strong"), span(`  ${text}`)];
  output.lines([
    [span(`created a cluster of ${counted(hosts.length, "replica")} (${settings}):`)],
    ...replicas.map(({ id, address, folder }) => row(folder, `replica ${id}, which the others reach at ${address}`)),
    row(operator, "the keys of the operator and of all clients"),
    ...files.map((file) => row(file, "the first lines say how to use it")),
    ...(kept === null ? [] : [[span("if the old cluster still runs, first stop it; its folders stay as they are")]]),
    ...nextSteps(request.tools, hosts[0]?.host ?? "", replicas[0]?.folder ?? "", `bft${suffixOf(clusterId)}`, operator),
  ]);
}

/** For Docker Compose and Kubernetes, the generated files explain the next steps. */
function nextSteps(tools: readonly Tool[], host: string, folder: string, to: string, operator: string): readonly Line[] {
  if (tools.includes("compose") || tools.includes("kubernetes")) return [];
  const command = (text: string): Line => [span("  "), span(text, "strong")];
  const local = [[span("start each replica in a terminal of its own, such as:")], command(`bft run --dir ${shellWord(folder)}`)];
  const remote = [
    [span("on each host, install bft, copy the host's folder there, and start its replica, such as:")],
    command(copyCommand({ host, folder }, to)),
    command(`ssh -t ${host} bft run --dir ${to}`),
  ];
  return [
    ...(isLoopback(host) ? local : remote),
    [span("then, on this machine:")],
    command(`bft status --dir ${shellWord(operator)}`),
  ];
}

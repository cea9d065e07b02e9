import path from "node:path";
import { bft } from "@bft/basics/commands";
import { counted } from "@bft/basics/format";
import { isCustomModule } from "@bft/core";
import { titleOf } from "@bft/core/protocols";
import { addressText, continuing, createHostFolders, isLoopback, OPERATOR_FOLDER, readBackup } from "@bft/replica";
import { inspectProtocol, serviceToReplicate } from "@bft/testing/user-code/differences";
import { Flags } from "@oclif/core";
import { command } from "../command-line/command.ts";
import {
  faultsFlag,
  fileFlag,
  flagsFor,
  numberFlag,
  safeAuthFlag,
  serviceFlag,
  settingFlags,
  switchFlag,
  textFlag,
} from "../command-line/flags.ts";
import { MAIN_FILES, TOOLS, writeDeployment } from "../init/deployment.ts";
import { hostsOf, startCommands } from "../init/hosts.ts";
import { span } from "../terminal/line.ts";

export default command({
  summary: "create a cluster whose replicas run on several hosts",
  description: [
    "The command writes one folder for each host, with only that replica's key, and the folder operator with the keys of the operator and the clients. It starts nothing and connects to no host.",
    "Each host must be able to reach the others at the addresses that you give. Names are looked up whenever a replica connects, so a host can change its IP address.",
    "With --json: {clusterId, protocol, service, faults, replicas: [{id, address, folder}], operator}.",
  ],
  examples: [
    "bft init --hosts node1,node2,node3,node4 # one of the four can crash or lie",
    "bft init --hosts 10.0.0.1,10.0.0.2,[fd00::3]:7001 --protocol raft # addresses instead of names",
    "bft init --hosts node1,node2,node3,node4 --backup monday.backup # continue with the data of another cluster",
    "bft init --hosts bft-0,bft-1,bft-2,bft-3 --kubernetes # also write the manifests",
    "bft init --hosts localhost:7100,localhost:7101,localhost:7102,localhost:7103 # try it on one host",
  ],
  flags: {
    hosts: Flags.string({
      summary: "where the replicas run, separated by commas; replica 0 runs on the first host",
      required: true,
      helpValue: "<host[:port],...>",
    }),
    dir: textFlag("new folder for all the others", "<folder>", { default: "cluster" }),
    port: numberFlag("port of the hosts that you list without one", 1, 65_535, { default: 7000 }),
    ...flagsFor("deployment", {
      systemd: switchFlag("also write a unit for systemd into each host's folder"),
      compose: switchFlag("also write a file for Docker Compose, which starts all replicas on one host"),
      kubernetes: switchFlag("also write manifests for Kubernetes"),
    }),
    ...flagsFor("the cluster's settings", {
      f: faultsFlag("as many as the hosts allow"),
      ...settingFlags,
      auth: safeAuthFlag,
      backup: fileFlag("begin with the data, the service and the settings of this file from bft backup", {
        exclusive: [...Object.keys(settingFlags), "auth"],
      }),
      service: serviceFlag("kv, or the one in the backup"),
    }),
  },
  async run({ flags, output }) {
    const tools = TOOLS.filter((tool) => flags[tool]);
    const { dir } = flags;
    const hosts = hostsOf(flags.hosts, flags.port);
    const operator = path.join(dir, OPERATOR_FOLDER);
    const kept = flags.backup === undefined ? null : continuing(readBackup(flags.backup), operator);
    const service = kept === null || flags.service !== undefined ? await serviceToReplicate(flags.service ?? "kv") : kept.service;
    // Never keep `--auth none` from a backup, because any machine could then speak for all others.
    const auth = kept?.auth === "none" ? "signatures" : kept?.auth;
    // With --backup, the hosts probably still have the old cluster's folders. So use other names.
    const suffixOf = (clusterId: string) => (kept === null ? "" : `-${clusterId.slice(0, 6)}`);
    const config = await createHostFolders({
      ...flags,
      ...(kept && { ...kept, auth }),
      faults: flags.f,
      hosts,
      service,
      finish: (unfinished, { clusterId, protocol }) => {
        if (kept === null && isCustomModule(protocol)) inspectProtocol(protocol);
        const deployment = { dir: unfinished, hosts, clusterId, suffix: suffixOf(clusterId) };
        for (const tool of tools) writeDeployment(tool, deployment);
      },
    });
    const { clusterId, protocol, faults, service: name } = config;
    const replicas = hosts.map((host, id) => ({ id, address: addressText(host), folder: path.join(dir, host.folder) }));
    output.object({ clusterId, protocol, service: name, faults, replicas, operator });
    const settings = `${titleOf(protocol)}, f = ${faults}, service ${name}`;
    const files = tools.map((tool) => path.join(dir, MAIN_FILES[tool]));
    const width = Math.max(...[operator, ...files, ...replicas.map(({ folder }) => folder)].map(({ length }) => length));
    const row = (folder: string, text: string) => [span(`  ${folder.padEnd(width)}`, "strong"), span(`  ${text}`)];
    output.lines([
      `created a cluster of ${counted(hosts.length, "replica")} (${settings}):`,
      ...replicas.map(({ id, address, folder }) => row(folder, `replica ${id}, which the others reach at ${address}`)),
      row(operator, "the keys of the operator and of all clients"),
      ...files.map((file) => row(file, "the first lines say how to use it")),
    ]);
    if (kept !== null) output.lines(["if the old cluster still runs, first stop it; its folders stay as they are"]);
    // For Docker Compose and Kubernetes, the generated files explain the next steps.
    if (flags.compose || flags.kubernetes) return;
    const host = hosts[0]?.host ?? "";
    const toType = (text: string) => [span("  "), span(text, "strong")];
    output.lines([
      isLoopback(host)
        ? "start each replica in a terminal of its own, such as:"
        : "on each host, install bft, copy the host's folder there, and start its replica, such as:",
      ...startCommands(host, replicas[0]?.folder ?? "", `bft${suffixOf(clusterId)}`).map(toType),
      "then, on this host:",
      toType(bft`status --dir ${operator}`.typed()),
    ]);
  },
});

import { Flags } from "@oclif/core";
import { command } from "../command-line/command.js";
import {
  choiceFlag,
  faultsFlag,
  fileFlag,
  serviceFlag,
  settingFlags,
  switchFlag,
  wholeNumberFlag,
} from "../command-line/flags.js";
import { runInit } from "../init/init.js";

export default command({
  summary: "create a cluster whose replicas run on several machines",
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
    "bft init --hosts localhost:7000,localhost:7001,localhost:7002,localhost:7003 # try it on one machine",
  ],
  flags: {
    hosts: Flags.string({
      summary: "where the replicas run, separated by commas; replica 0 runs on the first host",
      required: true,
      helpValue: "<host[:port],...>",
    }),
    systemd: switchFlag("also write a unit for systemd into each host's folder"),
    compose: switchFlag("also write a file for Docker Compose, which starts all replicas on one machine"),
    kubernetes: switchFlag("also write manifests for Kubernetes"),
    dir: Flags.string({ summary: "new folder for all the others", default: "cluster", helpValue: "<folder>" }),
    port: wholeNumberFlag("port of the hosts that you list without one", 1, 65_535, { default: 7000 }),
    f: faultsFlag("as many as the hosts allow"),
    ...settingFlags,
    auth: choiceFlag(
      ["signatures", "macs"],
      "how to authenticate messages (default: signatures); macs is faster, but proves fewer lies (docs/evidence.md)",
    ),
    backup: fileFlag("begin with the data, the service and the settings of this file from bft backup", {
      exclusive: [...Object.keys(settingFlags), "auth"],
    }),
    service: serviceFlag("service to replicate: kv, bank, counter or your own module (default: kv, or the one in the backup)"),
  },
  async run({ flags, output }) {
    const tools = (["systemd", "compose", "kubernetes"] as const).filter((tool) => flags[tool]);
    await runInit({ ...flags, faults: flags.f, tools }, output);
  },
});

import { isIPv6 } from "node:net";
import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { shellWord } from "@bft/basics/errors";
import { addressText, isLoopback, OPERATOR_FOLDER, type ReplicaDriver } from "@bft/replica";
import { type Address, addressOf } from "../command-line/address.ts";
import { IMAGE_FOLDER } from "./containers.ts";

/** A program can listen on these addresses, but they do not name a machine. */
const ANY = ["0.0.0.0", "::"];

export function hostsOf(list: string, port: number): readonly ReplicaDriver[] {
  const texts = list.split(",").map((text) => text.trim());
  const addresses = texts.filter((text) => text !== "").map((text) => addressOf(text, port, "--hosts"));
  const seen = new Set<string>();
  for (const address of addresses) {
    const text = addressText(address);
    if (ANY.includes(address.host)) throw misuse(`--hosts: ${address.host} is not the address of a host`);
    if (seen.has(text)) {
      const ports = [0, 1].map((more) => addressText({ ...address, port: address.port + more })).join(",");
      throw misuse(`--hosts: ${text} is listed twice; give each replica on a host its own port, such as ${ports}`);
    }
    seen.add(text);
  }
  const local = addresses.find(({ host }) => isLoopback(host));
  if (local !== undefined && !addresses.every(({ host }) => isLoopback(host)))
    throw misuse(`--hosts: the other hosts cannot reach ${local.host}; use the name by which they know this host`);
  return withFolders(addresses);
}

/** Names each replica's folder after its host, and adds the port if that name is taken. */
function withFolders(addresses: readonly Address[]): readonly ReplicaDriver[] {
  // Colons have a meaning for `scp` and Docker, and leading dashes look like flags.
  const folderNameOf = ({ host }: Address) => host.replaceAll(/[^\w.-]/g, "-").replace(/^-+/, "");
  const names = addresses.map(folderNameOf);
  const folders = addresses.map((address) => {
    const name = folderNameOf(address);
    const isTaken = [OPERATOR_FOLDER, IMAGE_FOLDER].includes(name) || names.indexOf(name) !== names.lastIndexOf(name);
    return { ...address, folder: isTaken ? `${name}-${address.port}` : name };
  });
  const twice = folders.find(({ folder }, index) => folders.findIndex((other) => other.folder === folder) !== index);
  if (twice !== undefined) throw misuse(`--hosts: two hosts would get the folder ${twice.folder}; use other names for them`);
  return folders;
}

/** The folder `to` must not exist on the host yet, or `scp` creates a subfolder in it. */
export function startCommands(host: string, folder: string, to = "bft"): readonly string[] {
  if (isLoopback(host)) return [bft`run --dir ${folder}`.typed()];
  // `scp` would take such a folder for a flag, or for a place on another host.
  const from = /^-|^[^/]*:/.test(folder) ? `./${folder}` : folder;
  return [
    `scp -r ${shellWord(from)} ${shellWord(`${isIPv6(host) ? `[${host}]` : host}:${to}`)}`,
    `ssh -t ${shellWord(host)} bft run --dir ${to}`,
  ];
}

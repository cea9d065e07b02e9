import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { decodeText } from "@bft/basics/decode";
import { ClusterError, reasonOf } from "@bft/basics/errors";
import { readUpTo, textIfThere } from "@bft/basics/files";
import { objectOfRaw, rawMembersOf } from "./abci/json.ts";
import { oneLine } from "./answers.ts";
import { DEFAULT_PARAMS, type Genesis, NANOS_PER_MS, readGenesis } from "./engine/genesis.ts";
import type { Ledger } from "./engine/ledger.ts";
import type { Cluster, Node } from "./interface.ts";

/** A finding's file contains the genesis, and has a limit of its own. */
const GENESIS_BYTES_MAX = 16 << 20;

/** What `--genesis` and `--vote-extensions` ask of a new chain. */
export type GenesisChoices = Readonly<{ genesis?: string | undefined; voteExtensions?: boolean | undefined }>;

export const genesisFileOf = ({ dir }: Node) => join(dir, "config", "genesis.json");

/** @throws ClusterError unless CometBFT would take the file */
export function readUsersGenesis(file: string): string {
  try {
    const bytes = readUpTo(file, GENESIS_BYTES_MAX);
    if (bytes === null) throw new Error(`it has more than ${GENESIS_BYTES_MAX >> 20} MB`);
    const text = decodeText(bytes);
    readGenesis(text);
    return text;
  } catch (error) {
    throw new ClusterError("refused", `${file} cannot be the genesis: ${oneLine(reasonOf(error))}`);
  }
}

/** Changes the genesis that the nodes' set-up has written. The validators stay, because bft has only their keys. */
export function applyGenesisChoices({ replicas }: Cluster, { genesis, voteExtensions }: GenesisChoices): void {
  const [first] = replicas;
  if (first === undefined || (genesis === undefined && !voteExtensions)) return;
  if (textIfThere(genesisFileOf(first)) === null) throw new Error("--genesis and --vote-extensions are only for CometBFT");
  const written = readFileSync(genesisFileOf(first), "utf8");
  const chosen = genesis === undefined ? written : merged(written, readUsersGenesis(genesis));
  const text = voteExtensions ? withExtensions(chosen) : chosen;
  for (const node of replicas) writeFileSync(genesisFileOf(node), text);
}

function merged(written: string, given: string): string {
  const { validators, genesis_time: now = "null" } = rawMembersOf(written);
  if (validators === undefined || readGenesis(written).validators.length === 0)
    throw new Error(
      "this chain has its validators in app_state, so --genesis would lose them; change the genesis in setUp() instead",
    );
  const { consensus: _, ...members } = rawMembersOf(given);
  const { time, initialHeight } = readGenesis(given);
  // Real nodes would wait for a later time.
  const isPast = time !== null && time < (readGenesis(written).time ?? 0n);
  const own = { validators, initial_height: `"${initialHeight}"`, consensus_params: JSON.stringify(paramsIn(given)) };
  return objectOfRaw({ ...members, ...own, ...(!isPast && { genesis_time: now }) });
}

function paramsIn(text: string): Readonly<Record<string, object>> {
  const { consensus_params: params, consensus } = JSON.parse(text);
  return params ?? consensus?.params ?? DEFAULT_PARAMS;
}

function withExtensions(text: string): string {
  return withParamsIn(text, { abci: { vote_extensions_enable_height: `${readGenesis(text).initialHeight}` } });
}

/** An application can read the file, so it must say what InitChain says, also where the simulation has changed that. */
export function genesisAsPlayed(text: string, file: Genesis, { genesis: { params }, genesisTime }: Ledger): string {
  const time = JSON.stringify(new Date(Number(genesisTime / NANOS_PER_MS)));
  const timed = genesisTime === file.time ? text : objectOfRaw({ ...rawMembersOf(text), genesis_time: time });
  if (params.blockBytes === file.params.blockBytes) return timed;
  const { block, evidence } = paramsIn(text);
  return withParamsIn(timed, {
    block: { ...block, max_bytes: `${params.blockBytes}` },
    evidence: { ...evidence, max_bytes: `${params.evidenceBytes}` },
  });
}

function withParamsIn(text: string, groups: object): string {
  const members = rawMembersOf(text);
  const params = { ...paramsIn(text), ...groups };
  const { consensus } = JSON.parse(text);
  const changed = consensus
    ? { consensus: JSON.stringify({ ...consensus, params }) }
    : { consensus_params: JSON.stringify(params) };
  return objectOfRaw({ ...members, ...changed });
}

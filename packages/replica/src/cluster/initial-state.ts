import { DamageError, rootDigest, type Snapshot } from "@bft/core";
import { sha256 } from "@bft/net";
import { readState } from "../disk/state-file.js";
import { ClusterError } from "../errors.js";
import type { ClusterConfig } from "./config.js";
import { ClusterPaths } from "./paths.js";

/** The state with which the cluster began. A replica needs it until its first checkpoint, and again after a lost disk. */
export function initialState(dir: string, { initial }: Pick<ClusterConfig, "initial">): Snapshot {
  if (initial === null) return null;
  const { initialState: path } = new ClusterPaths(dir);
  const damaged = (what: string) =>
    new ClusterError(
      "cluster-damaged",
      `${path} ${what}; if the other replicas run, save their data with: bft backup, and restore it to a new folder`,
    );
  try {
    const state = readState(path);
    if (state === null) throw damaged("is missing");
    if (rootDigest(state.root, sha256) !== initial) throw damaged("is not the state with which this cluster began");
    return state.root;
  } catch (error) {
    throw error instanceof DamageError ? damaged("is damaged") : error;
  }
}

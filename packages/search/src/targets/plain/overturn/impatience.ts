import type { Cluster } from "../cluster.ts";
import type { Envelope, Post } from "../envelopes.ts";
import type { PlainNode } from "../node.ts";

/** Whether the node would answer this message with a vote. */
export function winsVote({ roles }: Cluster, envelope: Envelope, node: PlainNode): boolean {
  const isVote = (post: Post) => post.envelope.view <= envelope.view && roles.setting.isVote(post.envelope);
  return node.tryOut([envelope], 0)?.said.some(isVote) === true;
}

/**
 * Lets a replica time out just before a message that wins its vote, but only if it still votes afterwards. It then
 * makes two promises that should exclude each other. A replica that would refuse is spared, so the view can succeed.
 * Returns what it says at the timeout, or null if it is spared.
 * @param restarts whether the caller will restart the replica after the timeout
 */
export function timeOutBefore(cluster: Cluster, envelope: Envelope, to: number, restarts: boolean): readonly Post[] | null {
  const votes = (node: PlainNode) => winsVote(cluster, envelope, node);
  const timer = cluster.node(to).nextTimer?.name;
  if (timer === undefined || cluster.ending !== null || !votes(cluster.node(to))) return null;
  const stillVotes = (late: PlainNode, said: readonly Post[]) => said.length > 0 && votes(restarts ? late.restarted() : late);
  return cluster.attempt({ kind: "timer", timer, to, at: 0 }, stillVotes);
}

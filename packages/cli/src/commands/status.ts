import { clusterCommand } from "../command-line/command.js";
import { outputWidth } from "../command-line/output.js";
import { statusJson, statusLines } from "../status/report.js";
import { lookAt } from "../status/status.js";

export default clusterCommand({
  summary: "show the state of each replica, and whether the cluster is working",
  description: [
    "Each row shows a replica: its view, the last sequence number that it has executed, its last stable checkpoint (h) and the highest sequence number that it accepts (H), the requests that wait in its queue, its messages, its links to other replicas, the messages that it refused, and its behaviour if it lies. docs/dashboard.md describes each column. The last line says whether the cluster serves, and if not, why. Sometimes nobody can know this, for example if it depends on a liar's vote. Then the line says that the cluster might serve.",
    "With --json: {dir, clusterId, protocol, service, faults, quorum, auth, crypto, view, primary, verdict: {kind, serves, up, of, quorum, headline, why}, replicas: [{id, address, state, role, pid, replay, whyDown, status}]}. The field names are the same for all protocols: view also holds the ballot or term, and primary the leader. status is null if a replica does not answer, and serves is null if it cannot be known.",
  ],
  examples: ["bft status", "bft status --json"],
  async run({ cluster, output }) {
    const model = await lookAt(cluster);
    output.answer(statusJson(model), statusLines(model, outputWidth(160)));
  },
});

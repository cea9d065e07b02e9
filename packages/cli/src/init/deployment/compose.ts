import { isIP } from "node:net";
import { OPERATOR_FOLDER } from "@bft/replica";
import { misuse } from "../../command-line/errors.js";
import { type Deployment, type DeploymentFiles, HEALTH, IMAGE_FOLDER, imageFiles, RUN, STATE } from "./deployment.js";

/** Only one service builds the image, because parallel builds of the same image fail. */
const BUILD = `
    build: ./${IMAGE_FOLDER}`;

export function composeFiles({ hosts, clusterId = "" }: Deployment): DeploymentFiles {
  for (const { host } of hosts) {
    const isName = isIP(host) === 0 && host !== "localhost" && host !== OPERATOR_FOLDER;
    if (isName && hosts.filter((other) => other.host === host).length === 1) continue;
    throw misuse(`--compose: containers find each other by name, so give each replica a name of its own instead of ${host}`);
  }
  const services = hosts.map(
    ({ host, folder }, id) => `
  ${host}:
    <<: *replica${id === 0 ? BUILD : ""}
    volumes: ["./${folder}:${STATE}"]
`,
  );
  const compose = `# Starts all replicas on this machine: docker compose up --build --detach
# First put bft into the folder ${IMAGE_FOLDER}, as ${IMAGE_FOLDER}/Dockerfile says.
# The operator's commands run in a container, too: docker compose run --rm ${OPERATOR_FOLDER} bft status
# For a new image, run docker compose build, and then for one replica after the other: docker compose up --detach ${hosts[0]?.host}
x-bft: &bft
  image: bft
  # The image comes from here, and never from Docker Hub.
  pull_policy: never
  # The owner of these folders.
  user: "${process.getuid?.() ?? 0}:${process.getgid?.() ?? 0}"

x-replica: &replica
  <<: *bft
  command: ${JSON.stringify(RUN)}
  restart: unless-stopped
  # Docker keeps running containers unless something here has changed. So it replaces those of an older cluster that was in this place.
  labels: { cluster: "${clusterId}" }
  healthcheck:
    test: ${JSON.stringify(["CMD", ...HEALTH])}
    interval: 10s

services:${services.join("")}
  ${OPERATOR_FOLDER}:
    <<: *bft
    profiles: [${OPERATOR_FOLDER}]
    environment: { BFT_DIR: ${STATE} }
    volumes: ["./${OPERATOR_FOLDER}:${STATE}"]
`;
  return { ...imageFiles, "compose.yaml": compose };
}

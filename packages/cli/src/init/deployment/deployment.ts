import type { ReplicaHost } from "@bft/replica";

export interface Deployment {
  readonly dir: string;
  readonly hosts: readonly ReplicaHost[];
  /** The end of each folder's name on the hosts. It keeps the new folders apart from those of an older cluster. */
  readonly suffix?: string;
  readonly clusterId?: string;
}

export type DeploymentFiles = Readonly<Record<string, string>>;

/** To build the image, Docker reads the whole folder around the Dockerfile. So the Dockerfile gets its own folder, without keys. */
export const IMAGE_FOLDER = "image";

export const STATE = "/var/lib/bft";

/** This port is open only inside the container. */
const HEALTH_PORT = 9464;
export const RUN = ["bft", "run", "--dir", STATE, "--metrics", `${HEALTH_PORT}`];

/** The health check uses Node.js, because the image has no curl. */
export const HEALTH = [
  "node",
  "-e",
  `fetch("http://127.0.0.1:${HEALTH_PORT}/health").then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))`,
];

export const imageFiles: DeploymentFiles = {
  [`${IMAGE_FOLDER}/Dockerfile`]: `# The image for all replicas. First put bft next to this file. In a clone of its repository, run:
#   npm pack --pack-destination <this folder>
FROM node:22-slim
COPY bft-cli-*.tgz /tmp/
RUN npm install --global /tmp/bft-cli-*.tgz && rm /tmp/bft-cli-*.tgz
`,
};

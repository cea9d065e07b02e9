import type { ReplicaHost } from "@bft/replica";

export interface Deployment {
  /** Contains one folder for each host. */
  readonly dir: string;
  readonly hosts: readonly ReplicaHost[];
  /** Added to the folder names on the hosts, which might still have the folders of another cluster. */
  readonly suffix?: string;
  readonly clusterId?: string;
}

export type DeploymentFiles = Readonly<Record<string, string>>;

/** A separate folder without keys, because Docker reads the whole folder to build the image. */
export const IMAGE_FOLDER = "image";

export const STATE = "/var/lib/bft";

/** Open only inside the container. */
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

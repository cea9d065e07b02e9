import type { ReplicaHost } from "@bft/replica";

export interface Deployment {
  /** The folder that contains one folder for each host. */
  readonly dir: string;
  readonly hosts: readonly ReplicaHost[];
  /** A suffix for the folder names on the hosts, in case the hosts still have the folders of another cluster. */
  readonly suffix?: string;
  readonly clusterId?: string;
}

/** The paths are relative to `dir`. */
export type DeploymentFiles = Readonly<Record<string, string>>;

/** The image has a folder without keys, because Docker reads the whole folder when it builds the image. */
export const IMAGE_FOLDER = "image";

/** The folder of the replica inside its container. */
export const STATE = "/var/lib/bft";

/** The replica serves metrics and health on this port, inside the container only. */
const HEALTH_PORT = 9464;
export const RUN = ["bft", "run", "--dir", STATE, "--metrics", `${HEALTH_PORT}`];

/** A health check that fails if the replica does not serve. It uses Node.js, because the image has no curl. */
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

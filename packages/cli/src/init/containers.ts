import { existsSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import path from "node:path";
import { gzipSync } from "node:zlib";
import { misuse } from "@bft/basics/cli-error";
import { namesIn } from "@bft/basics/files";
import { OPERATOR_FOLDER, type ReplicaDriver } from "@bft/replica";
import { stringify } from "yaml";

/**
 * To build the image, Docker reads the whole folder around the Dockerfile.
 * So the Dockerfile gets its own folder, without keys.
 */
export const IMAGE_FOLDER = "image";

const STATE = "/var/lib/bft";

/** This port is open only inside the container. */
const HEALTH_PORT = 9464;
const RUN = ["bft", "run", "--dir", STATE, "--metrics", `${HEALTH_PORT}`];

/** The image has no curl. */
const HEALTH = [
  "node",
  "-e",
  `fetch("http://127.0.0.1:${HEALTH_PORT}/health").then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))`,
];

export const DOCKERFILE = `# The image for all replicas. First put bft next to this file. In a clone of its repository, run:
#   npm pack --pack-destination <this folder>
FROM node:26-slim
COPY bft-cli-*.tgz /tmp/
RUN npm install --global /tmp/bft-cli-*.tgz && rm /tmp/bft-cli-*.tgz
`;

/** Each host becomes a container of the same name. Returns the first name that is invalid or taken. */
function unusableName(hosts: readonly ReplicaDriver[], isValid: (name: string) => boolean): string | undefined {
  const names = [...hosts.map(({ host }) => host), OPERATOR_FOLDER];
  return hosts.find(({ host }) => !isValid(host) || names.indexOf(host) !== names.lastIndexOf(host))?.host;
}

/** The library leaves these characters alone, but Kubernetes refuses them, or takes them for the end of a line. */
const UNPRINTABLE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;

/** Only a name can stay without quotes, unless Kubernetes and Docker (YAML 1.1) would read it as a boolean or null. */
function yamlText(text: string): string {
  const defaultStringType = /^[a-z][\w.-]*$/i.test(text) ? "PLAIN" : "QUOTE_DOUBLE";
  const quoted = stringify(text, { version: "1.1", directives: false, defaultStringType, doubleQuotedAsJSON: true }).trimEnd();
  return quoted.replace(UNPRINTABLE, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** Only one service builds the image, because parallel builds of the same image fail. */
const BUILD = `
    build: ./${IMAGE_FOLDER}`;

export function composeFile(hosts: readonly ReplicaDriver[], clusterId: string): string {
  const name = unusableName(hosts, (host) => isIP(host) === 0 && host !== "localhost");
  if (name !== undefined)
    throw misuse(`--compose: containers find each other by name, so give each replica a name of its own instead of ${name}`);
  const services = hosts.map(
    ({ host, folder }, id) => `
  ${yamlText(host)}:
    <<: *replica${id === 0 ? BUILD : ""}
    volumes: ["./${folder}:${STATE}"]
`,
  );
  return `# Starts all replicas on this host: docker compose up --build --detach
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
}

/**
 * What Kubernetes accepts as the name of a service (RFC 1035). The pods of a StatefulSet have a label of at most 63
 * characters, with its name and 11 more. The service `kubernetes` exists already.
 */
const NAME = /^(?!kubernetes$)[a-z]([a-z0-9-]{0,50}[a-z0-9])?$/;
const SECRET = "/etc/bft";
/** The state from a backup, with which the cluster begins. */
const INITIAL_STATE = "initial-state";
const PACKED_STATE = `${INITIAL_STATE}.gz.base64`;
/** A secret holds at most 1 MiB, including the configuration and the keys. */
const PACKED_BYTES_MAX = 900_000;

/**
 * Each replica gets its own StatefulSet.
 * The pods of a shared set would share their secrets, so one hacked pod would have all keys.
 */
export function kubernetesFile(dir: string, hosts: readonly ReplicaDriver[], clusterId: string): string {
  const name = unusableName(hosts, (host) => NAME.test(host));
  if (name !== undefined)
    throw misuse(`--kubernetes: each host becomes a service, which cannot have the name ${name}; use names such as bft-0`);
  // The volume of an older cluster with the same names can still exist, so each cluster has a subfolder.
  const volume = `{ name: state, mountPath: ${STATE}, subPath: "cluster-${clusterId}" }`;
  const places = [
    ...hosts.map(({ host, folder }) => ({ folder, pod: `${host}-0` })),
    { folder: OPERATOR_FOLDER, pod: OPERATOR_FOLDER },
  ];
  const operators = stateIn(path.join(dir, OPERATOR_FOLDER));
  const parts = [
    ...hosts.flatMap((host, id) => {
      const folder = path.join(dir, host.folder);
      const initial = stateIn(folder);
      return [secret(host.host, folder, initial), service(host), replica(host, id, volume, initial)];
    }),
    secret(OPERATOR_FOLDER, path.join(dir, OPERATOR_FOLDER), operators),
    operator(volume, operators),
    BUDGET,
  ];
  const copies = places.map(
    ({ folder, pod }) => `#   kubectl cp ${folder}/${INITIAL_STATE} ${pod}:${STATE}/${INITIAL_STATE} --container files\n`,
  );
  const [first] = places;
  // Without --server-side, kubectl copies each Secret into an annotation, which is too small for a large service.
  const head = `# Keep this file secret, because it contains all keys. Create the cluster with: kubectl apply --server-side -f kubernetes.yaml
# First build the image, as ${IMAGE_FOLDER}/Dockerfile says, push it to your registry, and replace "image: bft" with its address.
# If an older cluster has the same names there, first end its pods; their volumes keep its data:
#   kubectl delete statefulset,pod --selector "app in (bft, bft-operator)"
# The operator's commands run in a pod: kubectl exec ${OPERATOR_FOLDER} -- bft status
# A pod takes the files of its Secret only at its first start. From then on, its volume has the newer keys.
# To use a new image, apply this file again. A replica only changes once you delete its pod, so do that for one after the other:
#   kubectl delete pod ${first?.pod}; until kubectl wait --for=condition=Ready pod/${first?.pod}; do sleep 1; done
${operators?.packed === null ? `# The data is too large for this file, so the pods wait until you have copied it there:\n${copies.join("")}` : ""}`;
  return head + parts.join("---\n");
}

function secret(name: string, folder: string, initial: InitialState | null): string {
  const files = [
    ...namesIn(folder).filter((file) => /^(cluster\.json|.*\.js)$/.test(file)),
    ...namesIn(path.join(folder, "keys"))
      .filter((file) => file.endsWith(".json"))
      .map((file) => path.join("keys", file)),
  ];
  const entries = files.map((file) => {
    const text = readFileSync(path.join(folder, file), "utf8");
    // Only the base name is used, because a secret cannot contain folders.
    return `  ${yamlText(path.basename(file))}: ${yamlText(text)}\n`;
  });
  const state = initial?.packed ? `  ${PACKED_STATE}: ${initial.packed}\n` : "";
  return `apiVersion: v1
kind: Secret
metadata: { name: ${yamlText(name)}, labels: { app: bft } }
stringData:
${entries.join("")}${state}`;
}

interface InitialState {
  readonly bytes: number;
  /** Null if it is too large for a secret. */
  readonly packed: string | null;
}

function stateIn(folder: string): InitialState | null {
  const file = path.join(folder, INITIAL_STATE);
  if (!existsSync(file)) return null;
  const state = readFileSync(file);
  const packed = gzipSync(state).toString("base64");
  return { bytes: state.length, packed: packed.length <= PACKED_BYTES_MAX ? packed : null };
}

function service({ host, port }: ReplicaDriver): string {
  const name = yamlText(host);
  return `apiVersion: v1
kind: Service
metadata: { name: ${name}, labels: { app: bft } }
spec:
  # The name leads to the pod itself, even before the replica serves, because the replicas need each other to start.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: bft, replica: ${name} }
  ports: [{ name: bft, port: ${port} }]
`;
}

function replica({ host, port }: ReplicaDriver, id: number, volume: string, initial: InitialState | null): string {
  const name = yamlText(host);
  return `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: ${name}, labels: { app: bft } }
spec:
  # Replica ${id}. Never start a second pod with its key.
  replicas: 1
  serviceName: ${name}
  # Kubernetes must not restart all replicas at the same time.
  updateStrategy: { type: OnDelete }
  selector: { matchLabels: { app: bft, replica: ${name} } }
  template:
    metadata: { labels: { app: bft, replica: ${name} } }
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: { app: bft } } }
${pod(host, 6, volume, initial)}
      containers:
        - name: bft
          image: bft
          command: ${JSON.stringify(RUN)}
          ports: [{ name: bft, containerPort: ${port} }]
          livenessProbe: { tcpSocket: { port: bft }, periodSeconds: 10, initialDelaySeconds: 60 }
          readinessProbe: { exec: { command: ${JSON.stringify(HEALTH)} }, periodSeconds: 10, timeoutSeconds: 5 }
          volumeMounts: [${volume}]
  volumeClaimTemplates:
    - metadata: { name: state }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 2Gi } } }
`;
}

/** The operator needs a persistent volume, because its folder records which clients belong to which programs. */
function operator(volume: string, initial: InitialState | null): string {
  return `apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: ${OPERATOR_FOLDER}, labels: { app: bft-operator } }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 2Gi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: ${OPERATOR_FOLDER}, labels: { app: bft-operator } }
spec:
${pod(OPERATOR_FOLDER, 2, volume, initial)}
    - { name: state, persistentVolumeClaim: { claimName: ${OPERATOR_FOLDER} } }
  containers:
    - name: bft
      image: bft
      command: [sleep, infinity]
      env: [{ name: BFT_DIR, value: ${STATE} }]
      volumeMounts: [${volume}]
`;
}

/**
 * Kubernetes makes the files of a secret readable for a group of users, but bft refuses keys that others can read.
 * So a pod copies the files to its volume. It does so only once, because revoking a client or changing the members
 * replaces keys and `cluster.json` there. That file comes last, so an interrupted copy begins again.
 */
function startScript(initial: InitialState | null): string {
  const state = `${STATE}/${INITIAL_STATE}`;
  const unpack = initial?.packed ? `${PACKED_STATE}) base64 -d < $file | gzip -d > ${state};; ` : "";
  const isCopied = `[ -e ${state} ] && [ "$(wc -c < ${state})" -eq ${initial?.bytes} ]`;
  const others = `*.js) install -m 600 $file ${STATE};; *) install -m 600 $file ${STATE}/keys;;`;
  return [
    "umask 077",
    // Whenever Kubernetes mounts the volume, it opens all files to the group again.
    `find ${STATE}/* -user "$(id -u)" ! -type l -exec chmod go= {} + 2> /dev/null || true`,
    `if [ -e ${STATE}/cluster.json ] || [ -e ${STATE}/earlier ]; then exit; fi`,
    `mkdir -p ${STATE}/keys`,
    `cd ${SECRET}`,
    `for file in *; do case $file in cluster.json) ;; ${unpack}${others} esac; done`,
    ...(initial?.packed === null ? [`until ${isCopied}; do sleep 1; done`] : []),
    `install -m 600 cluster.json ${STATE}/cluster.new`,
    `mv ${STATE}/cluster.new ${STATE}/cluster.json`,
  ].join("; ");
}

function pod(name: string, indent: number, volume: string, initial: InitialState | null): string {
  const lines = `securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, runAsNonRoot: true }
initContainers:
  - name: files
    image: bft
    command: ${JSON.stringify(["sh", "-ec", startScript(initial)])}
    volumeMounts: [${volume}, { name: files, mountPath: ${SECRET} }]
volumes:
  - { name: files, secret: { secretName: ${yamlText(name)} } }`;
  return lines.replaceAll(/^/gm, " ".repeat(indent));
}

const BUDGET = `apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: bft }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: bft } } }
`;

import type { Address } from "../../command-line/address.js";
import type { Deployment, DeploymentFiles } from "./deployment.js";

export function systemdFiles({ hosts, suffix = "" }: Deployment): DeploymentFiles {
  const units = hosts.map(({ host, port, folder }, id) => {
    const name = unitName(hosts, id, host, port);
    return [`${folder}/${name}.service`, unit(id, name, name + suffix)];
  });
  return Object.fromEntries(units);
}

/** Replicas that share a host need different names for their units and folders. */
export function unitName(replicas: readonly Address[], id: number, host: string, port: number): string {
  return replicas.every((other, at) => at === id || other.host !== host) ? "bft" : `bft-${port}`;
}

/** A restored cluster's units have the same names as the old cluster's. They overwrite the old units, so the old replicas stay down. */
export function unit(id: number, name: string, folder = name): string {
  return `# Copy this folder to /var/lib/${folder} on its host, and this file to /etc/systemd/system. Then run there:
#   useradd --system bft
#   systemctl enable ${name}
#   systemctl restart ${name}
# All users must be able to run bft. Install it with: npm install --global <clone, git address or file of npm pack>
# If Node.js comes from nvm, only you can run both. Then also copy them for the others:
#   node=$(dirname $(dirname $(readlink -f $(which node)))); cp -r $node/bin $node/lib /usr/local
[Unit]
Description=Replica ${id} of a bft cluster
Wants=network-online.target
After=network-online.target

[Service]
ExecStart=/usr/bin/env bft run --dir /var/lib/${folder}
User=bft
StateDirectory=${folder}
StateDirectoryMode=0700
# After it has been removed from the cluster, it ends without an error, or refuses to start with status 2. 126 and 127 mean that this user cannot run bft.
Restart=on-failure
RestartPreventExitStatus=2 126 127
RestartSec=3
NoNewPrivileges=yes
ProtectSystem=strict
ProtectHome=yes
PrivateTmp=yes

[Install]
WantedBy=multi-user.target
`;
}

import { join } from "node:path";
import { range } from "@bft/core";
import { freePorts } from "../packages/replica/src/ports.ts";
import { until } from "../test/support/lab.ts";
import { EtcdClient } from "./etcd-client.ts";
import { type Clients, type Servers, startPeer, type Write } from "./servers.ts";

const MEMBERS = 3;

const urlOf = (port: number) => `http://127.0.0.1:${port}`;

/** Starts three members with etcd's defaults on loopback. */
export async function etcdCluster(program: string): Promise<Servers> {
  const free = await freePorts(2 * MEMBERS);
  const ports = free.slice(0, MEMBERS);
  const [forClients, forPeers] = [ports.map(urlOf), free.slice(MEMBERS).map(urlOf)];
  return startPeer(program, { system: "etcd", ports }, {}, (dir) =>
    range(MEMBERS).map((id) => {
      const flags = {
        name: `member-${id}`,
        "data-dir": join(dir, `member-${id}`),
        "listen-client-urls": forClients[id],
        "advertise-client-urls": forClients[id],
        "listen-peer-urls": forPeers[id],
        "initial-advertise-peer-urls": forPeers[id],
        "initial-cluster": forPeers.map((url, each) => `member-${each}=${url}`).join(),
      };
      return Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
    }),
  );
}

/** Each client has a connection to the leader. */
export async function etcdClients(ports: readonly number[], count: number): Promise<Clients> {
  let leader = -1;
  await until("etcd has a leader", async () => {
    leader = (await Promise.all(ports.map(isLeader))).indexOf(true);
    return leader >= 0;
  });
  const clients = range(count).map(() => new EtcdClient(ports[leader] as number));
  return {
    writes: clients.map(writerOf),
    close() {
      for (const client of clients) client.close();
    },
  };
}

function writerOf(client: EtcdClient): Write {
  return (pairs) => Promise.all(pairs.map(([key, value]) => client.put(key, value)));
}

async function isLeader(port: number): Promise<boolean> {
  return /^etcd_server_is_leader 1$/m.test(await (await fetch(`${urlOf(port)}/metrics`)).text());
}

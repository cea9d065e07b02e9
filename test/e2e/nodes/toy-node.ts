// A tiny blockchain, so that the tests of `bft up --node` need only Node.js. Replica 0 proposes every block, and three
// of four votes decide it. At each height, a node also signs the first thing that happens: a proposal, or its timeout.
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { connect, createServer } from "node:net";
import { createInterface } from "node:readline";

const [replica = 0, clientPort, peerPort, ...peers] = process.argv.slice(2).map(Number);
const HOST = "127.0.0.1";
const QUORUM = 3;
const TICK_MS = 50;
const PROPOSE_AFTER_TICKS = 6;
const TIMEOUT_TICKS = 16;

type Evidence = { replica: number; height: number };
type Block = { hash: string; parent: string; operations: string[]; evidence: Evidence[] };
type State = { replica: number; chain: Block[]; pool: string[]; proofs: Evidence[]; vote: Block | null; signed: string | null };

const state: State = existsSync("state.json")
  ? JSON.parse(readFileSync("state.json", "utf8"))
  : { replica, chain: [], pool: [], proofs: [], vote: null, signed: null };
const signatures = new Map<string, string>();
const voters = new Set<number>();
let ticks = 0;

const tip = () => state.chain.at(-1)?.hash ?? "";
const lacking = <T>(known: T[], items: T[]) => items.filter((item) => !JSON.stringify(known).includes(JSON.stringify(item)));

function decide(block: Block): void {
  if (block.operations.includes(`panic ${replica}`)) console.log("PANIC: \u001b[31mas ordered");
  Object.assign(state, { chain: [...state.chain, block], vote: null, signed: null });
  console.log(`has decided block ${state.chain.length}`);
  voters.clear();
  ticks = 0;
}

function hear(other: State): void {
  const place = { replica: other.replica, height: other.chain.length + 1 };
  const earlier = signatures.get(JSON.stringify(place));
  if (other.signed !== null) signatures.set(JSON.stringify(place), other.signed);
  if (earlier && other.signed && earlier !== other.signed) other.proofs.push(place);
  state.pool.push(...lacking(state.pool, other.pool));
  state.proofs.push(...lacking(state.proofs, other.proofs));
  for (const block of other.chain) if (block.parent === tip()) decide(block);
  if (other.replica === 0 && other.vote?.parent === tip()) state.vote ??= other.vote;
  if (state.vote !== null && other.vote?.hash === state.vote.hash) voters.add(other.replica);
}

function proposal(): Block {
  const operations = lacking(
    state.chain.flatMap((block) => block.operations),
    state.pool,
  );
  const evidence = lacking(
    state.chain.flatMap((block) => block.evidence),
    state.proofs,
  );
  return { hash: crypto.randomUUID(), parent: tip(), operations, evidence };
}

const dial = (port: number) => ({
  port,
  sent: "",
  socket: connect({ port, host: HOST, noDelay: true })
    .on("error", () => {})
    .resume(),
});
let links = peers.map(dial);

function save(): string {
  const text = JSON.stringify(state);
  writeFileSync("next.json", text);
  renameSync("next.json", "state.json");
  return text;
}

setInterval(() => {
  ticks++;
  if (state.vote !== null && voters.add(replica).size >= QUORUM) decide(state.vote);
  if (replica === 0 && ticks >= PROPOSE_AFTER_TICKS) state.vote ??= proposal();
  state.signed ??= state.vote?.hash ?? (ticks >= TIMEOUT_TICKS ? "nil" : null);
  const text = save();
  links = links.map((link) => (link.socket.destroyed && ticks % PROPOSE_AFTER_TICKS === 0 ? dial(link.port) : link));
  for (const link of links.filter(({ sent }) => sent !== text)) {
    link.sent = text;
    link.socket.write(`${text}\n`);
  }
}, TICK_MS);

createServer((socket) => {
  const lines = createInterface({ input: socket }).on("error", () => {});
  lines.on("line", (line) => hear(JSON.parse(line)));
}).listen(peerPort, HOST);

createHttpServer(({ url = "" }, response) => {
  if (url !== "/") state.pool.push(decodeURIComponent(url.slice(1)));
  response.end(save());
}).listen(clientPort, HOST);

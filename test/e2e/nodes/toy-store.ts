// A store of one node, in which each write is a block. Its arguments are its port, and words that change what it does.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";

const KEPT = 3;
const has = (word: string) => process.argv.includes(word);
const isRestart = existsSync("writes");
const writes = isRestart && !has("loses-all") ? readFileSync("writes", "utf8").split("\n").slice(0, -1) : [];
const lostUpTo = has("loses-old") ? writes.length : 0;
if (isRestart && has("changes-first")) writes[0] = "other";
if (isRestart && has("gives-up")) process.exit(0);
if (isRestart && has("throws")) throw new RangeError(process.env["STORE_ERROR"]);

function lacks(height: number): boolean {
  if (has("prunes") && height <= writes.length - KEPT) return true;
  if (has("loses-second") && isRestart && height === 2) return true;
  return height <= lostUpTo || height > writes.length;
}

function whyLacking(): string {
  if (has("names-oldest")) return `oldest ${writes.length - KEPT + 1}`;
  return has("says-so") ? "pruned" : "not found";
}

createServer(({ url = "" }, response) => {
  const [, verb, word = ""] = url.split("/");
  if (verb === "put" && isRestart && has("loses-all")) return;
  if (verb === "put") {
    appendFileSync("writes", `${word}\n`);
    writes.push(word);
  }
  if (verb === "get" && lacks(Number(word))) response.writeHead(404).end(whyLacking());
  else response.end(JSON.stringify(verb === "get" ? writes[Number(word) - 1] : writes.length));
}).listen(isRestart && has("hangs") ? 0 : Number(process.argv[2]), "127.0.0.1");

// Runs unchanged validators of neo-go, whose protocol is dBFT. The program neo-go must be in the PATH.
//   bft up --node ./neo-go.mjs
import { createCipheriv, createECDH, createHash, createPrivateKey, randomBytes, scryptSync, sign } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";

/** The number of this network. Each signature covers it. */
const MAGIC = 4711;
const PASSWORD = "bft";
/** These keys protect nothing, so their wallets may open quickly. */
const SCRYPT = { n: 2, r: 1, p: 1 };
const BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
const OPERATION_BYTES_MAX = 200;
const SYSTEM_FEE = 10_000;
const NETWORK_FEE = 1_400_000;
const VALID_BLOCKS = 100;
const ASK_EVERY_MS = 300;

const hex = (text) => Buffer.from(text, "hex");
const sha256 = (bytes) => createHash("sha256").update(bytes).digest();
const checksumOf = (bytes) => sha256(sha256(bytes)).subarray(0, 4);
const littleEndian = (value, size) => hex(value.toString(16).padStart(2 * size, "0")).reverse();
const withLength = (bytes) => Buffer.concat([Buffer.of(bytes.length), bytes]);

// Two instructions of NeoVM.
const push = (bytes) => Buffer.concat([hex("0c"), withLength(bytes)]);
const CHECK_SIGNATURE = hex("4156e7b327");

function base58check(...parts) {
  const bytes = Buffer.concat(parts);
  let rest = BigInt(`0x${Buffer.concat([bytes, checksumOf(bytes)]).toString("hex")}`);
  let text = "";
  for (; rest > 0n; rest /= 58n) text = BASE58[Number(rest % 58n)] + text;
  return text;
}

function accountOf(node) {
  const secret = readFileSync(`${node.dir}/secret`);
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(secret);
  const key = curve.getPublicKey("hex", "compressed");
  const script = Buffer.concat([push(hex(key)), CHECK_SIGNATURE]);
  const hash = createHash("ripemd160").update(sha256(script)).digest();
  return { secret, key, point: curve.getPublicKey(), script, hash, address: base58check(hex("35"), hash) };
}

/** The program's own wallet commands ask questions on a terminal, so this makes the file (NEP-2 and NEP-6). */
function walletOf({ secret, script, address }) {
  const salt = checksumOf(address);
  const derived = scryptSync(PASSWORD, salt, 64, { N: SCRYPT.n, r: SCRYPT.r, p: SCRYPT.p });
  const cipher = createCipheriv("aes-256-ecb", derived.subarray(32), null).setAutoPadding(false);
  const key = base58check(hex("0142e0"), salt, cipher.update(secret.map((byte, at) => byte ^ derived[at])));
  const contract = { script: script.toString("base64"), parameters: [{ name: "parameter0", type: "Signature" }] };
  return { version: "1.0", scrypt: SCRYPT, accounts: [{ address, key, contract }] };
}

function signatureOf({ secret, point }, body) {
  const [d, x, y] = [secret, point.subarray(1, 33), point.subarray(33)].map((part) => part.toString("base64url"));
  const key = createPrivateKey({ format: "jwk", key: { kty: "EC", crv: "P-256", d, x, y } });
  return sign("sha256", Buffer.concat([littleEndian(MAGIC, 4), sha256(body)]), { key, dsaEncoding: "ieee-p1363" });
}

/** A transaction whose script only pushes the text. */
function transactionOf(account, text, validUntil) {
  const [version, nonce, noAttributes] = [hex("00"), randomBytes(4), hex("00")];
  const limits = [littleEndian(SYSTEM_FEE, 8), littleEndian(NETWORK_FEE, 8), littleEndian(validUntil, 4)];
  const oneSigner = [hex("01"), account.hash, hex("00")];
  const body = Buffer.concat([version, nonce, ...limits, ...oneSigner, noAttributes, withLength(push(Buffer.from(text)))]);
  const oneWitness = [hex("01"), withLength(push(signatureOf(account, body))), withLength(account.script)];
  return Buffer.concat([body, ...oneWitness]).toString("base64");
}

async function rpc(node, method, ...params) {
  const { result, error } = await node.http("/", { jsonrpc: "2.0", id: 1, method, params });
  if (error) throw new Error(error.data ?? error.message);
  return result;
}

const heightOf = async (node) => (await rpc(node, "getblockcount")) - 1;

export default {
  title: "neo-go",
  tolerates: "lies",
  wiring: "joined",
  program: { version: ["neo-go", "--version"], accepts: /NeoGo/, advice: "put neo-go into the PATH; 0.122.0 is tested" },
  failure: /^panic: |^fatal error: /,
  // A validator keeps no record of what it has signed, and saves its blocks only once a second.
  votesInMemory: true,
  wipe: { keeps: ["secret", "wallet.json"], needsOldBlocks: true },

  setUp({ replicas }) {
    for (const node of replicas) {
      writeFileSync(`${node.dir}/secret`, randomBytes(32));
      writeFileSync(`${node.dir}/wallet.json`, JSON.stringify(walletOf(accountOf(node))));
    }
  },

  commands(node, { replicas }) {
    const protocol = {
      Magic: MAGIC,
      TimePerBlock: "500ms",
      StandbyCommittee: replicas.map((each) => accountOf(each).key),
      ValidatorsCount: replicas.length,
      StateRootInHeader: true,
      VerifyTransactions: true,
    };
    const timers = { ProtoTickInterval: "1s", PingInterval: "2s", PingTimeout: "90s" };
    const application = {
      LogTimestamp: true,
      DBConfiguration: { Type: "leveldb", LevelDBOptions: { DataDirectoryPath: "chain" } },
      // Only with MinPeers 0, a node dials nobody. It then also votes before it has caught up.
      P2P: { Addresses: [`127.0.0.1:${node.peerPort}`], MinPeers: 0, ...timers },
      Relay: true,
      RPC: { Enabled: true, Addresses: [`127.0.0.1:${node.clientPort}`] },
      Consensus: { Enabled: true, UnlockWallet: { Path: "wallet.json", Password: PASSWORD } },
    };
    const settings = { ProtocolConfiguration: protocol, ApplicationConfiguration: application };
    writeFileSync(`${node.dir}/node.yml`, JSON.stringify(settings));
    return [{ words: ["neo-go", "node", "--config-file", "node.yml"] }];
  },

  height: heightOf,

  async blockAt(node, height) {
    const { hash, tx } = await rpc(node, "getblock", height, 1);
    return { hash: hash.slice(2), operations: tx.map(({ script }) => Buffer.from(script, "base64").subarray(2).toString()) };
  },

  sample: (word) => `bft=${word}`,

  async submit(node, operation, { replicas }) {
    if (Buffer.byteLength(operation) > OPERATION_BYTES_MAX)
      throw new Error(`an operation can have at most ${OPERATION_BYTES_MAX} bytes`);
    const validUntil = (await heightOf(node)) + VALID_BLOCKS;
    // Replica 0 pays with its rewards, which it gets every few blocks.
    const transaction = transactionOf(accountOf(replicas[0]), operation, validUntil);
    const { hash } = await rpc(node, "sendrawtransaction", transaction).catch((error) => {
      throw Object.assign(error, { canRetry: /insufficient funds/i.test(error.message) });
    });
    // The node logs each question in vain, so ask only after a new block.
    for (let seen = validUntil - VALID_BLOCKS; seen < validUntil; await setTimeout(ASK_EVERY_MS)) {
      const before = seen;
      seen = await heightOf(node);
      if (seen === before) continue;
      const height = await rpc(node, "gettransactionheight", hash).catch(() => null);
      if (height !== null) return { height };
    }
    throw new Error("the transaction has expired");
  },
};

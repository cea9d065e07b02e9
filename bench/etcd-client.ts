import { connect, type Socket } from "node:net";

// Just enough of gRPC over HTTP/2 (RFC 9113) to call etcd's `KV.Put`. Node's own HTTP/2 needs as much processor time for a
// call as etcd's three members together, and they would lack that time.

const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
const HEADER_BYTES = 9;
const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, windowUpdate: 8 } as const;
const [END_STREAM, ACK, END_HEADERS] = [1, 1, 4];
/** Lets etcd send answers for much longer than a benchmark runs. */
const WINDOW = Buffer.of(0x7f, 0, 0, 0);

/** What every server accepts at first: in one frame (§4.2), and on a stream or a whole connection (§6.9.2). */
const [FRAME_BYTES_MAX, FIRST_WINDOW_BYTES] = [16_384, 65_535];

/** The length is a varint of Protocol Buffers. Up to 126 bytes, HPACK writes a length in the same way. */
function withLength(text: string): string {
  const bytes: number[] = [];
  let rest = text.length;
  for (; rest >= 0x80; rest >>= 7) bytes.push(0x80 | (rest & 0x7f));
  return String.fromCharCode(...bytes, rest) + text;
}

const FIELDS = { ":path": "/etcdserverpb.KV/Put", ":authority": "etcd", "content-type": "application/grpc", te: "trailers" };
/** In HPACK (RFC 7541): POST and http from the static table, then `FIELDS`, which the first call adds to the dynamic table. */
const LITERALS = Object.entries(FIELDS).map(([name, value]) => `\x40${withLength(name)}${withLength(value)}`);
const FIRST_HEADERS = Buffer.from(`\x83\x86${LITERALS.join("")}`, "latin1");
const LATER_HEADERS = Buffer.of(0x83, 0x86, 0xc1, 0xc0, 0xbf, 0xbe);

interface Call {
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  /** A call that fails gets only headers. */
  hasResponse: boolean;
}

/** Follows only the window of the connection, so each call must fit into the first window of its stream. */
export class EtcdClient {
  readonly #socket: Socket;
  readonly #calls = new Map<number, Call>();
  #stream = 1;
  #unread: Buffer = Buffer.alloc(0);
  readonly #unsent: Buffer[] = [];
  #windowBytes = FIRST_WINDOW_BYTES;
  /** The data frames that wait for room in the window. */
  readonly #blocked: Readonly<{ flags: number; stream: number; payload: Buffer }>[] = [];

  constructor(port: number) {
    this.#socket = connect({ host: "127.0.0.1", port, noDelay: true });
    this.#socket.on("data", (chunk: Buffer) => this.#read(chunk));
    this.#socket.on("error", () => undefined);
    this.#socket.on("close", () => {
      for (const { reject } of this.#calls.values()) reject(new Error("the connection to etcd has ended"));
    });
    this.#socket.write(PREFACE);
    this.#send(FRAME.settings, 0, 0, Buffer.alloc(0));
    this.#send(FRAME.windowUpdate, 0, 0, WINDOW);
  }

  put(key: string, value: string): Promise<void> {
    if (this.#socket.destroyed) return Promise.reject(new Error("the connection to etcd has ended"));
    // No compression, the length of the message, then the key as field 1 and the value as field 2.
    const body = Buffer.from(`\0\0\0\0\0\x0a${withLength(key)}\x12${withLength(value)}`, "latin1");
    if (body.length > FIRST_WINDOW_BYTES) throw new RangeError(`a call can have ${FIRST_WINDOW_BYTES} bytes, got ${body.length}`);
    body.writeUInt32BE(body.length - 5, 1);
    const stream = this.#stream;
    this.#stream += 2;
    this.#send(FRAME.headers, END_HEADERS, stream, stream === 1 ? FIRST_HEADERS : LATER_HEADERS);
    for (let start = 0; start < body.length; start += FRAME_BYTES_MAX) {
      const end = start + FRAME_BYTES_MAX;
      this.#blocked.push({ flags: end >= body.length ? END_STREAM : 0, stream, payload: body.subarray(start, end) });
    }
    this.#sendData();
    return new Promise((resolve, reject) => this.#calls.set(stream, { resolve, reject, hasResponse: false }));
  }

  close(): void {
    this.#socket.destroy();
  }

  #sendData(): void {
    for (let next = this.#blocked[0]; next !== undefined && next.payload.length <= this.#windowBytes; next = this.#blocked[0]) {
      this.#blocked.shift();
      this.#windowBytes -= next.payload.length;
      this.#send(FRAME.data, next.flags, next.stream, next.payload);
    }
  }

  #send(type: number, flags: number, stream: number, payload: Buffer): void {
    const header = Buffer.allocUnsafe(HEADER_BYTES);
    header.writeUIntBE(payload.length, 0, 3);
    header.set([type, flags], 3);
    header.writeUInt32BE(stream, 5);
    if (this.#unsent.length === 0) process.nextTick(() => this.#socket.write(Buffer.concat(this.#unsent.splice(0))));
    this.#unsent.push(header, payload);
  }

  #read(chunk: Buffer): void {
    let bytes = Buffer.concat([this.#unread, chunk]);
    while (bytes.length >= HEADER_BYTES) {
      const end = HEADER_BYTES + bytes.readUIntBE(0, 3);
      if (bytes.length < end) break;
      this.#onFrame(bytes.readUInt8(3), bytes.readUInt8(4), bytes.readUInt32BE(5), bytes.subarray(HEADER_BYTES, end));
      bytes = bytes.subarray(end);
    }
    this.#unread = bytes;
  }

  #onFrame(type: number, flags: number, stream: number, payload: Buffer): void {
    if (type === FRAME.settings && flags !== ACK) this.#send(type, ACK, 0, Buffer.alloc(0));
    if (type === FRAME.ping && flags !== ACK) this.#send(type, ACK, 0, payload);
    if (type === FRAME.windowUpdate && stream === 0) {
      this.#windowBytes += payload.readUInt32BE(0);
      this.#sendData();
    }
    const call = this.#calls.get(stream);
    if (call === undefined) return;
    if (type === FRAME.data) call.hasResponse = true;
    if (type !== FRAME.reset && (flags & END_STREAM) === 0) return;
    this.#calls.delete(stream);
    if (call.hasResponse) call.resolve();
    else call.reject(new Error("etcd has refused a write"));
  }
}

/** Maximum length of a word. Longer words are skipped, and their command gets an error. */
const WORD_BYTES_MAX = 65_536;
/** Maximum length of a skipped word, as in Redis. A longer word ends the connection. */
const SKIPPED_BYTES_MAX = 512 << 20;
/** Maximum total length of the words in a command. A longer command is skipped, and gets an error. */
const COMMAND_BYTES_MAX = 131_072;
/** Maximum number of words in a skipped command. A command with more words ends the connection. */
const COMMAND_WORDS_MAX = 1 << 20;
/** Maximum number of words in a command. A command with more words is skipped, and gets an error. */
const WORDS_KEPT_MAX = 32_768;
/** Maximum length of a line, as in Redis. A line holds either a command that a person or a script typed, or a number such as `*3`. */
const LINE_BYTES_MAX = 65_536;
/** When this many pieces of data are waiting, they are joined into one. */
const PIECES_MAX = 64;
/** As in Redis, a program can send only short commands until it has sent the token. */
const UNKNOWN = { words: 10, wordBytes: 16_384 } as const;

const [CR, LF, STAR, DOLLAR] = [0x0d, 0x0a, 0x2a, 0x24];

/** The bytes do not follow the Redis protocol. The connection must end, because we cannot find the next command. */
export class ProtocolError extends Error {
  override readonly name = "ProtocolError";
}

/** A command and its arguments, or `too-large` if we can't execute it. */
type Words = readonly Buffer[] | "too-large";

/** Finds the commands in a stream of bytes. The limits above keep memory use low. */
export class CommandParser {
  /** The data that has not been parsed yet. Joining each new piece at once would copy the data again and again. */
  #pieces: readonly Buffer[] = [];
  /** Number of bytes in `#pieces`. */
  bytes = 0;
  #hasBegun = false;
  readonly #commands = this.#read();
  isTrusted = false;

  /** True if part of a command has arrived, but not all of it. */
  get isInside(): boolean {
    return this.#hasBegun || this.bytes > 0;
  }

  push(chunk: Buffer): void {
    this.#pieces = [...(this.#pieces.length < PIECES_MAX ? this.#pieces : [this.#joined()]), chunk];
    this.bytes += chunk.length;
  }

  /** Returns the next command, or null if more bytes are needed. @throws ProtocolError */
  next(): Words | null {
    return this.#commands.next().value ?? null;
  }

  /** Yields each command. Like the generators below, yields null whenever more bytes are needed. */
  *#read(): Generator<Words | null, undefined> {
    for (;;) {
      const line = yield* this.#line();
      this.#hasBegun = true;
      const words = line[0] === STAR ? yield* this.#words(line) : inlineWords(line.toString("latin1"));
      this.#hasBegun = false;
      if (words.length > 0) yield words;
    }
  }

  /** @param line the first line, which contains the number of words */
  *#words(line: Buffer): Generator<null, Words> {
    const count = integerOf(line);
    if (count === null || count > COMMAND_WORDS_MAX) throw new ProtocolError("invalid multibulk length");
    if (!this.isTrusted && count > UNKNOWN.words) throw new ProtocolError("unauthenticated multibulk length");
    const words: Buffer[] = [];
    let [bytes, isTooLarge] = [0, false];
    for (let i = 0; i < count; i++) {
      const length = this.#lengthIn(yield* this.#line());
      bytes += length;
      isTooLarge ||= length > WORD_BYTES_MAX || bytes > COMMAND_BYTES_MAX || words.length === WORDS_KEPT_MAX;
      // Each word is followed by a line break.
      if (isTooLarge) yield* this.#skip(length + 2);
      else {
        while (this.bytes < length + 2) yield null;
        words.push(this.#take(length + 2).subarray(0, length));
      }
    }
    return isTooLarge ? "too-large" : words;
  }

  #lengthIn(line: Buffer): number {
    if (line[0] !== DOLLAR) throw new ProtocolError(`expected '$', got '${String.fromCharCode(line[0] ?? 0x20)}'`);
    const length = integerOf(line);
    if (length === null || length < 0 || length > SKIPPED_BYTES_MAX) throw new ProtocolError("invalid bulk length");
    if (!this.isTrusted && length > UNKNOWN.wordBytes) throw new ProtocolError("unauthenticated bulk length");
    return length;
  }

  /** Skips the bytes as they arrive, to save memory. */
  *#skip(length: number): Generator<null, void> {
    for (let left = length - this.#take(length).length; left > 0; left -= this.#take(left).length) yield null;
  }

  *#line(): Generator<null, Buffer> {
    let end = this.#joined().indexOf(LF);
    // Allow one more byte, because the line can end with CR and LF.
    for (; end < 0 && this.bytes <= LINE_BYTES_MAX + 1; end = this.#joined().indexOf(LF)) yield null;
    const line = this.#take(end + 1);
    const length = line[end - 1] === CR ? end - 1 : end;
    if (end < 0 || length > LINE_BYTES_MAX) throw new ProtocolError("too big inline request");
    return line.subarray(0, length);
  }

  /** Removes up to `length` bytes. */
  #take(length: number): Buffer {
    const all = this.#joined();
    this.#pieces = [all.subarray(length)];
    this.bytes = Math.max(0, this.bytes - length);
    return all.subarray(0, length);
  }

  #joined(): Buffer {
    const [first = Buffer.alloc(0), ...others] = this.#pieces;
    const all = others.length === 0 ? first : Buffer.concat(this.#pieces);
    this.#pieces = [all];
    return all;
  }
}

/** Returns the number in a line such as `*3` or `$12`, or null if there is none. */
function integerOf(line: Buffer): number | null {
  const text = line.toString("latin1", 1);
  return /^-?\d{1,10}$/.test(text) ? Number(text) : null;
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };
/** Matches one word. Either the whole word or only its end can be in quotes, as in `a"b c"`. */
const INLINE_WORD = /\s*(?=\S)([^\s"']*)(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)')?(?=\s|$)/y;

/** Splits a typed command such as `set x "a b"` into words. */
function inlineWords(line: string): readonly Buffer[] {
  if (isHttp(line)) throw new ProtocolError("this port speaks the Redis protocol, not HTTP");
  const words: Buffer[] = [];
  const text = line.trimEnd();
  INLINE_WORD.lastIndex = 0;
  while (INLINE_WORD.lastIndex < text.length) {
    const [found, plain = "", double, single] = INLINE_WORD.exec(text) ?? [];
    if (found === undefined) throw new ProtocolError("unbalanced quotes in request");
    const quoted =
      double?.replace(/\\(?:x([0-9a-fA-F]{2})|(.))/g, (_, hex: string | undefined, character: string) =>
        hex === undefined ? (ESCAPES[character] ?? character) : String.fromCharCode(Number.parseInt(hex, 16)),
      ) ?? single?.replaceAll("\\'", "'");
    words.push(Buffer.from(plain + (quoted ?? ""), "latin1"));
  }
  return words;
}

/** Detects HTTP requests, because a web page could hide Redis commands in one. */
function isHttp(line: string): boolean {
  return / HTTP\/\d\.\d$/.test(line) || /^(?:post|host:)(?:\s|$)/i.test(line);
}

import { Random } from "@bft/basics/random";
import { range } from "@bft/core";
import { expect } from "chai";
import { checkJepsen, formatOf } from "../../src/linearizability/jepsen/index.ts";

function checked(text: string, initial: string | null = null) {
  return checkJepsen(text, formatOf(text) ?? expect.fail(`not of Jepsen: ${text}`), initial, 100_000);
}

function verdictOf(text: string, initial: string | null = null): string {
  const found = checked(text, initial);
  return found.ok ? found.value.result.verdict : found.error;
}

/** Each entry is `process type f value`, and can go on with more fields. */
function maps(...entries: readonly string[]): string[] {
  return entries.map((entry) => entry.replace(/^(\S+) (\S+) (\S+) (.*)$/s, "{:process $1, :type :$2, :f :$3, :value $4}"));
}

const edn = (...entries: readonly string[]) => verdictOf(maps(...entries).join("\n"));
const call = (f: string, asked: string, answer = asked) => [`0 invoke ${f} ${asked}`, `0 ok ${f} ${answer}`];

describe("A history of Jepsen", () => {
  const entries = (read: string) => [...call("write", "1"), ":nemesis info start nil", ...call("read", "nil", read)];
  const columns = (read: string) => entries(read).map((entry) => entry.replace(/ (\w+) (\w+) /, "\t:$1\t:$2\t"));
  const logged = (before: string) => (read: string) => ["Running test", ...columns(read).map((line) => before + line)].join("\n");
  const json = (read: string) =>
    entries(read).map((entry) => {
      const [process, type, f, value] = entry.split(" ");
      return JSON.stringify({ process: process === "0" ? 0 : "nemesis", type, f, value: value === "nil" ? null : Number(value) });
    });
  const forms: Record<string, (read: string) => string> = {
    "a map on each line": (read) => maps(...entries(read)).join("\n"),
    "a vector after a comment": (read) => `; [old]\n[${maps(...entries(read)).join("\n ; {\n")}] ; end`,
    "a list over many lines": (read) => `(${maps(...entries(read)).join(" ")})`.replaceAll(",", ",\n"),
    "records with errors": (read) =>
      maps(...entries(read).map((entry) => `${entry} :error #object[Error 0x1 "a ) \\" }\nb"] :at #{[1 2]}`))
        .map((map) => `#jepsen.history.Op${map}`)
        .join("\n"),
    "JSON, with an object on each line": (read) => json(read).join("\n"),
    "a list in JSON": (read) => JSON.stringify(JSON.parse(`[${json(read).join()}]`), null, 2),
    "EDN with a discarded entry": (read) => `#_ ${maps("0 invoke add 1", ...entries(read)).join("\n")}`,
    "a log in colours": logged("\u001b[32mINFO jepsen.util - \u001b[0m"),
    "a log that quotes a call in its analysis": (read) => `${logged("")(read)}\njepsen.core: Analyzing...\n0 :ok :read 7`,
    "history.txt": (read) => columns(read).join("\n"),
    "an old log": logged("INFO  jepsen.util - "),
    "a log with times": logged("2024-01-02 03:04:05,678{GMT}\tINFO\t[jepsen worker 0] jepsen.print: "),
  };
  for (const [name, write] of Object.entries(forms))
    it(`is read as ${name}`, () => {
      expect(["1", "2", "nil"].map((read) => verdictOf(write(read)))).to.deep.equal(["linearizable", "violated", "violated"]);
    });

  it("is not mistaken for JSON that quotes a line of Jepsen", () => {
    expect(formatOf('{ "version": 1, "service": "a 0 :ok :read 1" }')).to.equal(null);
  });

  it("has no effect of a call that failed, and perhaps a late one of a call that timed out", () => {
    const after = (type: string) => [
      "1 invoke write 1",
      `1 ${type} write :timed-out`,
      ...call("read", "nil"),
      ...call("read", "nil", "1"),
    ];
    expect(edn(...after("fail"))).to.equal("violated");
    expect(edn(...after("info"))).to.equal("linearizable");
  });

  it("can hold any value, and tells similar ones apart", () => {
    const reads = (written: string, read: string) => edn(...call("write", written), ...call("read", "nil", read));
    expect(reads('{:a "x y", :b #{1 2}}', '{:b #{2 1} :a "x y"}')).to.equal("linearizable");
    expect(reads(`"${"x".repeat(100_000)}"`, `"${"x".repeat(100_000)}"`)).to.equal("linearizable");
    expect(reads("1", '"1"')).to.equal("violated");
    expect(reads("9007199254740993", "9007199254740992")).to.equal("violated");
    expect(edn(...call("cas", "[nil [1 2]]"), ...call("read", "nil", "[1 2]"))).to.equal("linearizable");
  });

  it("can have independent registers, keys or transactions", () => {
    const independent = (read: string) =>
      edn(...call("write", "[1 5]"), ...call("cas", "[2 [nil 6]]"), ...call("read", "[1 nil]", read));
    expect([independent("[1 5]"), independent("[1 6]")]).to.deep.equal(["linearizable", "violated"]);
    const keyed = (read: string) =>
      edn(...call("put", '"a" :key "k"'), ...call("append", '"b" :key "k"'), ...call("get", 'nil :key "k"', read));
    expect([keyed('"ab"'), keyed('"a"')]).to.deep.equal(["linearizable", "violated"]);
    const atomic = (y: string) =>
      edn("1 invoke txn [[:w :x 1] [:w :y 1]]", ...call("txn", "[[:r :x nil] [:r :y nil]]", `[[:r :x 1] [:r :y ${y}]]`));
    expect([atomic("1"), atomic("nil")]).to.deep.equal(["linearizable", "violated"]);
  });

  it("is judged in few steps, although twelve appends are concurrent", () => {
    const all = (type: string) => range(12, 1).map((process) => `${process} ${type} append "${process} "`);
    const text = `"${range(12, 1).reverse().join(" ")} "`;
    expect(edn(...all("invoke"), ...all("ok"), ...call("get", "nil", text))).to.equal("linearizable");
  });

  it("is refused with the place and the reason", () => {
    expect(edn(...call("acquire", "nil"))).to.match(
      /^line 1 has :acquire, which belongs to a lock; .* only registers and key-value/,
    );
    expect(edn(...call("txn", "[[:append 1 2]]"))).to.include("a store of lists");
    expect(edn(...call("cas", "1"))).to.equal("line 1: expected [old new] after :cas, got 1");
    expect(edn("0 ok read 1")).to.equal("line 1: process 0 ends a :read that it has not begun");
    expect(edn("0 invoke read nil", "0 ok write 1")).to.include("that it has not begun; line 1 begins a :read");
    expect(edn("0 invoke read nil", "0 invoke read nil")).to.include("before that of line 1 has ended");
    expect(edn("0 invoke read nil", "0 okay read 1")).to.match(/^line 2: expected :invoke, :ok, :fail or :info as :type/);
    expect(edn(...call("write", `${"[".repeat(9_000)}${"]".repeat(9_000)}`))).to.include("nested more than");
    const whole = `[${maps(...call("write", '"1"')).join("\n")}]`;
    for (const lacking of [1, 2, 3]) expect(verdictOf(whole.slice(0, -lacking))).to.include("cut off");
    expect(verdictOf(`${whole}\n]`)).to.equal("line 3: unexpected ]");
    expect(verdictOf("0 :invoke :read nil\n0 :ok :read")).to.equal("line 2: expected a value after the function");
  });

  it("gets the same verdict as from trying every order", () => {
    const verdicts = range(600).map((seed) => {
      const { lines, calls } = randomHistory(new Random(seed), seed % 2 === 0);
      const expected = hasOrder(calls, null) ? "linearizable" : "violated";
      expect(edn(...lines), lines.join("\n")).to.equal(expected);
      return expected;
    });
    expect(verdicts.filter((verdict) => verdict === "violated").length).to.be.within(100, 500);
  });
});

describe("The value of a call in a history of Jepsen", () => {
  it("is that of its :ok, as in Knossos", () => {
    const reads = (read: string) => edn(...call("write", "1", "2"), ...call("read", "nil", read));
    expect([reads("2"), reads("1")]).to.deep.equal(["linearizable", "violated"]);
    expect(edn(...call("write", "1"), ...call("cas", "[nil 2]", "[1 2]"), ...call("read", "nil", "2"))).to.equal("linearizable");
    expect(edn(...call("txn", "[[:w :x 1]]", "[[:w :x 2]]"), ...call("txn", "[[:r :x nil]]", "[[:r :x 2]]"))).to.equal(
      "linearizable",
    );
    expect(edn(...call("write", "[7 1]", "[7 2]"), ...call("read", "[7 nil]", "[7 2]"))).to.equal("linearizable");
  });

  it("is named in the line that says how the file was read", () => {
    const found = checked(maps(...call("write", "[7 1]", "[7 2]")).join("\n"));
    expect(found.ok && found.value.readAs).to.equal(
      "Jepsen's EDN: a register for each key in [key value], first value nil; writes as in their :ok (line 2)",
    );
  });

  it("can come after an :info, which Knossos takes for a note", () => {
    const reads = (read: string) =>
      edn("0 invoke write 1", "0 info retry nil", "0 info write 1", "0 ok write 1", ...call("read", "nil", read));
    expect([reads("1"), reads("nil")]).to.deep.equal(["linearizable", "violated"]);
  });

  it("belongs to its process, whatever that is called", () => {
    for (const [a, b] of [
      [":a", ":b"],
      ["-1", "1"],
      ["9007199254740993", "9007199254740992"],
    ]) {
      const entries = [`${a} invoke write 1`, `${b} invoke read nil`, `${a} ok write 1`, `${b} ok read 2`];
      expect(edn(...entries)).to.equal("violated");
      expect(verdictOf(entries.map((entry) => entry.replace(/ (\w+) /, " :$1 :")).join("\n"))).to.equal("violated");
    }
  });

  it("can be the first value, which is 0 only in Knossos's transactions", () => {
    const zero = (f: string) => edn(...call("txn", `[[${f} :x nil]]`, `[[${f} :x 0]]`));
    expect([zero(":read"), zero(":r")]).to.deep.equal(["linearizable", "violated"]);
    expect(verdictOf(maps(...call("read", "nil", "[]")).join("\n"), "[]")).to.equal("linearizable");
  });
});

describe("A history of Jepsen whose verdict would be a guess", () => {
  const written = call("write", "1");
  const refusals: Record<string, readonly [entries: readonly string[], says: RegExp]> = {
    "the workload long-fork": [
      [...call("write", "[[:w 4 1]]"), ...call("read", "[[:r 4 nil] [:r 5 nil]]", "[[:r 4 1] [:r 5 nil]]")],
      /^line 1 has a transaction named :write/,
    ],
    "a list of texts": [
      [...call("append", '"a"'), ...call("read", "nil", '["a"]')],
      /^line 4 reads \["a"\], and no call writes a list/,
    ],
    "the workload causal-reverse": [[...call("write", "[0 1]"), ...call("read", "[0 nil]", "[0 #{1}]")], /^line 4 reads #\{1\}/],
    "a keyword for no value": [
      [...call("read", "nil", ":not-found"), ...written],
      /^line 2 reads :not-found, and no call writes a keyword/,
    ],
    "writes that are merged": [
      [...call("write", "{:a 1}"), ...call("write", "{:b 2}"), ...call("read", "nil", "{:a 1, :b 2}")],
      /^line 6 reads .* might be merged/,
    ],
    "a key inside its values": [
      [...call("write", "{:key 1}"), ...call("write", "{:key 2}"), ...call("read", "nil", "{:key 1}")],
      /^line 2 has a :key inside/,
    ],
    "a cas that is :ok with an error": [call("cas", "[5 6]", "[5 6] :error :mismatch"), /^line 2 is an :ok with an :error/],
    "a bank that is only read": [call("read", "nil", "{0 10, 1 10}"), /^line 2 reads .* no call writes a map/],
    "a list whose appends have all failed": [["0 invoke txn [[:append 1 2]]", "0 fail txn nil"], /^line 1 .* a store of lists/],
    "a register with versions": [
      [...call("write", "[7 [nil 3]]", "[7 [1 3]]"), ...call("read", "[7 [nil nil]]", "[7 [1 3]]")],
      /^line 3 has a read that asks for \[nil nil\]/,
    ],
    "a register with versions that nobody reads": [
      [...call("write", "[7 [nil 3]]", "[7 [1 3]]"), ...call("cas", "[7 [nil [3 4]]]", "[7 [2 [3 4]]]")],
      /^line 2 changes a part of \[nil 3\]/,
    ],
    "a read that names its key": [
      [...call("write", "[:x 1]"), ...call("read", ":x", "1")],
      /^line 4 reads 1, and no call writes a number/,
    ],
    "a read that names a snapshot": [
      [...written, ...call("write", "2"), ...call("read", "17", "1")],
      /^line 5 has a read that asks for 17/,
    ],
    "a reply in place of the written value": [call("write", "1", "true"), /^line 2: this :write of 1 ends with true/],
    "nil in place of the written value": [call("write", "1", "nil"), /^line 2: this :write of 1 ends with nil/],
    "a cas that answers false": [call("cas", "[nil 1]", "false"), /^line 2: this :cas of \[nil 1\] ends with false/],
    "a :put with another value in its :ok": [call("put", '"a"', '""'), /^line 2: this :put/],
    "an unanswered write whose value was chosen later": [
      ["1 invoke write nil", "1 info write 5", ...call("read", "nil", "5")],
      /^line 1 has no :ok, and the call of line 1 ends with another value/,
    ],
    "an answer with another key": [call("write", "[1 5]", "[2 5]"), /^line 2: expected \[1 value\]/],
    "an answer with more writes": [call("txn", "[[:w 1 1]]", "[[:w 1 1] [:w 2 1]]"), /^line 2: this transaction has other/],
    "a :key in only some calls": [[...call("write", "1 :key 1"), ...call("read", "nil")], /^line 1 has a :key, but line 3/],
    "pairs in only some calls": [[...call("read", "[1 nil]"), ...written], /^line 1 has \[key value\] as its value, but line 3/],
    "transactions in only some calls": [[...call("txn", "[[:w 1 1]]"), ...written], /^line 1 has a transaction, but line 3/],
    "a field that is named like a key": [
      [...call("write", "1 :k 1"), ...call("read", "nil :k 2", "1")],
      /^line 1 has the field :k;/,
    ],
    "a field that acts like a key": [
      [...call("write", "1 :cell 1"), ...call("write", "2 :cell 2"), ...call("read", "nil :cell 1", "1")],
      /^line 1 has the field :cell, and the verdict depends/,
    ],
    "pairs that might be keys": [
      [...call("write", "[:x 1]"), ...call("write", "[:y 2]"), ...call("read", "nil", "[:x 1]")],
      /^line 1: the verdict depends on whether the values are pairs/,
    ],
    "times by which a violation is none": [
      [...call("write", "1 :time 10", "1 :time 40"), "1 invoke read nil :time 20", "1 ok read nil :time 30"],
      /^line 3 has a lower :time/,
    ],
    "indexes by which a read is stale": [
      ["1 invoke read nil :index 2", "1 ok read nil :index 3", ...call("write", "1 :index 0", "1 :index 1")],
      /^line 3 has a lower :index/,
    ],
    "an object of Java": [call("write", '#object["[B" 0x1f "[B@1f"]'), /^line 2 has #object.* can't be compared/],
    "a value that Clojure has shortened": [call("write", "[1 2 ...]"), /^line 2 has \.\.\., which can't be compared/],
  };
  for (const [name, [entries, says]] of Object.entries(refusals))
    it(`is refused if it has ${name}`, () => expect(edn(...entries)).to.match(says));

  it("is refused if its values are in another field", () => {
    const withField = (lines: RegExp) =>
      verdictOf(
        maps(...written, ...call("read", "nil", "1"))
          .map((line) => (lines.test(line) ? line.replace(":value", ":v") : line))
          .join("\n"),
      );
    expect(withField(/:write/)).to.equal("line 1: this :write has no :value");
    expect(withField(/:ok, :f :read/)).to.match(/^line 4: this read has no :value/);
  });

  it("is refused if it is a log that has lost something", () => {
    const log = (...lines: readonly string[]) => verdictOf(["0\t:invoke\t:put\t1", "0\t:ok\t:put\t1", ...lines].join("\n"));
    expect(log("0\t:invoke\t:get\tnil", "0\t:ok\t:get\t2")).to.match(/^line 1 .* a log leaves out its :key/);
    expect(log("0\t:invoke\t:get\tnil", "0\t:o")).to.match(/^line 4: expected a process/);
    expect(log("0\t:invoke\t:put\t:x\t1")).to.equal("line 3: expected one value, but more follows :x");
    expect(log("0\tcall\t:get\tnil")).to.match(/^line 3: expected a process/);
    expect(log("INFO jepsen.core: Running test:")).to.match(/^line 3 begins a second test/);
  });

  it("is judged if every way to read it gives the same verdict", () => {
    const stale = [...call("write", "1 :time 11 :via 1", "1 :time 12"), "1 invoke read nil :time 14 :via 1"];
    expect(edn(...stale, "2 invoke read nil :time 13 :via 2", "1 ok read nil :time 15")).to.equal("violated");
  });
});

describe("A history of Jepsen with a mistake", () => {
  const lines = maps(...range(4).flatMap(() => call("write", '["a" 1]')));
  const mistakes: Record<string, (line: string) => string> = {
    "a closing brace too few": (line) => line.slice(0, -1),
    "an opening brace too few": (line) => line.slice(1),
    "a closing brace too many": (line) => `${line}}`,
    "a bracket too few": (line) => line.replace("]", ""),
    "a quote too few": (line) => line.replace('"a"', '"a'),
    "a value too few": (line) => line.replace(":invoke", ""),
    "a field twice": (line) => line.replace("}", " :value 2}"),
    "an unknown escape": (line) => line.replace('"a"', '"\\q"'),
    "only its beginning": (line) => line.slice(0, 20),
  };
  for (const [name, spoil] of Object.entries(mistakes))
    it(`is refused with the line that has ${name}`, () => {
      const text = lines.with(2, spoil(lines[2] as string)).join("\n");
      for (const form of [text, `[${text}]`]) expect(verdictOf(form)).to.match(/\bline 3\b/);
    });

  it("is refused if it is two histories, or the results of a test", () => {
    expect(verdictOf(`[${lines.join(" ")}]\n[]`)).to.match(/^line 2: \[\] follows the end of the list/);
    expect(verdictOf("{:stats {:count 2},\n :valid? true}")).to.match(/^line 1 begins the results of a test/);
  });
});

interface Call {
  readonly invoked: number;
  returned: number;
  /** Returns undefined if the call can't get its answer. */
  readonly apply: (value: string | null) => string | null | undefined;
}

function hasOrder(calls: readonly Call[], value: string | null): boolean {
  const first = Math.min(...calls.map(({ returned }) => returned));
  if (first === Number.POSITIVE_INFINITY) return true;
  return calls.some((each, index) => {
    const after = each.invoked < first ? each.apply(value) : undefined;
    return after !== undefined && hasOrder(calls.toSpliced(index, 1), after);
  });
}

function randomHistory(random: Random, hasAppends: boolean) {
  const text = (value: string | null) => (value === null ? "nil" : `"${value}"`);
  const lines: string[] = [];
  const calls: Call[] = [];
  const endings: (() => void)[] = [];
  for (const process of range(6)) {
    const [a, b] = range(2).map(() => random.pick([null, "a", "b", hasAppends ? "aa" : "c"])) as [string | null, string | null];
    const [f, asked, answer, apply] = random.pick<readonly [string, string, string, Call["apply"]]>([
      ["read", "nil", text(a), (value) => (value === a ? value : undefined)],
      ["write", text(a), text(a), () => a],
      ["write", text(b), text(b), () => b],
      hasAppends
        ? ["append", '"a"', '"a"', (value) => `${value ?? ""}a`]
        : ["cas", `[${text(a)} ${text(b)}]`, "nil", (value) => (value === a ? b : undefined)],
    ]);
    const made = { invoked: lines.push(`${process} invoke ${f} ${asked}`), returned: Number.POSITIVE_INFINITY, apply };
    calls.push(made);
    if (random.chance(0.8)) endings.push(() => Object.assign(made, { returned: lines.push(`${process} ok ${f} ${answer}`) }));
    while (endings.length > 0 && random.chance(0.6)) endings.splice(random.below(endings.length), 1)[0]?.();
  }
  return { lines, calls };
}

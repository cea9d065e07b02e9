import { readdirSync, readFileSync } from "node:fs";
import { isObject, mapFields, truthy } from "@bft/core";
import { CLASSICS, checkedClassic, isMisuse, replicasFor } from "@bft/core/classics";
import { addProtocol, type CustomProtocol } from "@bft/core/protocols";
import { explainPlan } from "@bft/counterexamples";
import { type Finding, Portfolio } from "@bft/search";
import { searchClassic } from "@bft/search/classics";
import { finished } from "@bft/sim";
import { workSoFar } from "@bft/sim/work";
import { identified } from "@bft/testing/simulated/finding";
import { canStart, USUAL_BOUND } from "@bft/testing/simulated/searches";
import { expect } from "chai";
import { edited, evaluated } from "../../regression/mutants/modules.ts";
import { matrix, SEED, scaled } from "../../support/profile.ts";
import { inProject } from "../../support/project.ts";

// The law: a template without any one of its optional members is refused when it is loaded or started, or else every search
// runs on it to the end. Without a mere hint, it also stays correct.

type Members = Readonly<Record<string, unknown>>;

const inCore = (...parts: readonly string[]) => inProject("packages", "core", "src", ...parts);

/** The names that an interface of this runtime declares with a question mark, also within its inline types. */
function optionalIn(runtime: string, name: string): readonly string[] {
  const source = readFileSync(inCore("runtime", runtime, "interface.ts"), "utf8");
  const [body = ""] = new RegExp(`^export interface ${name}\\b.*?^}`, "ms").exec(source) ?? [];
  const names = [...body.matchAll(/(?:^ {2}|readonly )(\w+)\?[:(]/gm)].map(([, member]) => member as string);
  return names.length > 0 ? names : expect.fail(`${name} has no optional member`);
}

function omitting<T>(value: T, member: string): T {
  return isObject(value) ? (Object.fromEntries(Object.entries(value).filter(([name]) => name !== member)) as T) : value;
}

/** For each interface: the file without one of its members, wherever the file has that interface. */
const OMISSIONS: Readonly<Record<string, (file: CustomProtocol, member: string) => Members>> = {
  Protocol: (file, member) => omitting({ ...file, ...(file.words && { words: omitting(file.words, member) }) }, member),
  CertificateRule: (file, member) => ({
    ...file,
    certificates: mapFields(file.certificates ?? {}, (rule) => omitting(rule, member)),
  }),
  MessageRule: (file, member) => ({
    ...file,
    messages: mapFields(file.messages ?? {}, (rule) => (isObject(rule.signed) ? omitting(rule, member) : rule)),
  }),
  Rules: (file, member) => ({ ...file, start: (replica: never) => omitting(file.start(replica), member) }),
};

/** These only help people, the search or the speed. Without any other member, a file is another protocol. */
const HINTS = [
  "title",
  "phases",
  "words",
  "view",
  "seq",
  "leader",
  "leaderOf",
  "invariants",
  "skipsLateVotes",
  "stakes",
  "messages",
];

/** Without these, a file stays correct only if nobody lies. A lie can even send its rules into an endless loop. */
const AGAINST_LIES = ["accepts", "justifies"];

/** With `window`, the runtime keeps the messages of the `phases` for each number. */
function isHint(file: CustomProtocol, member: string): boolean {
  return [...HINTS, ...AGAINST_LIES].includes(member) && !(file.window === true && member === "phases");
}

const textOf = (file: unknown) => JSON.stringify(file, (_, value) => (typeof value === "function" ? "a function" : value));

function casesOf(template: string) {
  const path = inCore("protocols", "one-file", `${template}.ts`);
  const file = evaluated(edited(path, []), path, {})["default"] as CustomProtocol;
  return Object.entries(OMISSIONS).flatMap(([type, omit]) =>
    optionalIn("one-file", type).flatMap((member) => {
      const changed = omit(file, member) as unknown as CustomProtocol;
      const hasMember =
        type === "Rules" ? new RegExp(`^ {6}${member}\\b`, "m").test(`${readFileSync(path)}`) : textOf(changed) !== textOf(file);
      return hasMember ? { template, member, changed, staysCorrect: isHint(file, member) } : [];
    }),
  );
}

/** Lets all searches take turns from the first step on. Returns the first finding. @throws the error of any search */
function searchedInAllWays(protocol: string, liars: number | undefined): Finding | null {
  let skippedMs = 0;
  const nowMs = () => skippedMs + workSoFar() / 1_000;
  const portfolio = new Portfolio({ protocol, f: 1 }, { seed: SEED, bound: USUAL_BOUND, mayGrow: true, liars }, nowMs);
  skippedMs = 20_000;
  const endMs = nowMs() + scaled(1_000, 5_000);
  const findings: (Finding | null)[] = [];
  // A search that has had no turn yet goes first, but a suspected stall can take many steps before that.
  for (let turns = 0; turns < 20 || nowMs() < endMs; turns += Number(!portfolio.isJudging)) findings.push(portfolio.step());
  return truthy(findings)[0] ?? null;
}

/** @throws any error but the refusal of an invalid file */
function isValid(load: () => unknown): boolean {
  try {
    load();
    return true;
  } catch (error) {
    if (error instanceof RangeError || isMisuse(error)) return false;
    throw error;
  }
}

describe("a template without an optional member", () => {
  const templates = readdirSync(inCore("protocols", "one-file")).flatMap((name) => /^(.*)\.ts$/.exec(name)?.[1] ?? []);
  const IN_CI = ["simplex phases", "tendermint words", "mysticeti leaderOf"];
  for (const each of matrix(templates.flatMap(casesOf), ({ template, member }) => IN_CI.includes(`${template} ${member}`))) {
    const { template, member, changed, staysCorrect } = each;
    it(`${staysCorrect ? "stays correct" : "gets a verdict"} or is refused: ${template} without ${member}`, () => {
      const protocol = `./${template}-without-${member}.ts`;
      const isRefused = !isValid(() => addProtocol(protocol, changed)) || !canStart({ protocol, f: 1 });
      if (isRefused) return void expect(IN_CI, "the files that need no such member").not.to.include(`${template} ${member}`);
      const found = searchedInAllWays(protocol, AGAINST_LIES.includes(member) ? 0 : undefined);
      if (staysCorrect) expect(found?.violation.what).to.equal(undefined);
      else if (found !== null) expect(explainPlan(identified(found).plan)?.headline).to.be.a("string");
    }).timeout(600_000);
  }

  for (const [name, classic] of Object.entries(CLASSICS))
    for (const member of optionalIn("classic", "Classic").filter((each) => each in classic))
      it(`gets a verdict or is refused: ${name} without ${member}`, () => {
        const changed = omitting(classic, member);
        const options = { replicas: replicasFor(changed, 1), faults: 1, seed: SEED, steps: scaled(500, 100_000) };
        if (member !== "title" && !isValid(() => checkedClassic(changed))) return;
        try {
          const { findings, crashes } = finished(searchClassic(checkedClassic(changed), options));
          if (member === "title") expect([...findings, ...crashes]).to.deep.equal([]);
        } catch (error) {
          // Some files can be refused only once they have started.
          if (member === "title" || !isMisuse(error)) throw error;
        }
      });
});

import { counted, prefixed } from "@bft/basics/format";
import { distinct, groupBy, listed, nearest, truthy, without } from "@bft/core";
import type { DescMessage } from "@bufbuild/protobuf";
import { oneLine } from "../answers.ts";
import type { KnownChain } from "./client.ts";
import { KindCorpus, type KindCount } from "./corpus.ts";
import { isOwnModule } from "./schema.ts";
import { type Example, examplesFor } from "./script.ts";

const LIMITS = "proposals that pass, packets of IBC, and the SDK's inter-block-cache, which bft turns off";

/** What the load knows across the chains of one program: its kinds of message, and what has come of each. */
export class LoadKnowledge {
  readonly chain: KnownChain;
  /** By URL, without those that the user has left out. */
  readonly kinds: ReadonlyMap<string, KindCorpus>;
  readonly leftOut: readonly DescMessage[];
  readonly examples: readonly Example[];
  /** The chain's own modules, and those of the examples. */
  readonly preferred: readonly string[];
  /** By module, the names of the fields that several of its kinds have. */
  readonly shared: ReadonlyMap<string, ReadonlySet<string>>;
  /** By file, the latest error of an example that has never succeeded as it is. */
  readonly exampleErrors = new Map<string, string | null>();
  /** By path, how many times in a row a query has shown nothing. */
  readonly emptyAnswers = new Map<string, number>();
  chains = 0;

  /** @throws if the examples, or the names to leave out, don't fit the chain */
  constructor(chain: KnownChain) {
    const [governance] = [...chain.moduleAccounts].find(([, name]) => name === "gov") ?? [];
    const all = chain.schema.kinds.map((type) => new KindCorpus(type, governance));
    const namesOf = ({ module, type }: KindCorpus) => [module, type.file.proto.package, type.typeName];
    const known = distinct(all.flatMap(namesOf));
    const unknown = chain.plan.leftOut.find((name) => !known.includes(name));
    if (unknown !== undefined) {
      const similar = known.find((name) => name.split(".").includes(unknown.replace("x/", ""))) ?? nearest(unknown, known);
      throw new Error(
        `--without: "${unknown}" is no fault, module or message of this chain${prefixed("; did you mean ", similar)}`,
      );
    }
    const kinds = all.filter((kind) => !namesOf(kind).some((name) => chain.plan.leftOut.includes(name)));
    this.chain = chain;
    this.leftOut = without(all, ...kinds).map(({ type }) => type);
    this.kinds = new Map(kinds.map((kind) => [`/${kind.type.typeName}`, kind]));
    this.examples = examplesFor(chain).filter(({ messages }) => messages.every((message) => this.kinds.has(message["@type"])));
    const ofExamples = this.examples.flatMap(({ messages }) => messages.flatMap((each) => this.kinds.get(each["@type"]) ?? []));
    this.preferred = distinct([...kinds.filter(({ module }) => isOwnModule(module)), ...ofExamples].map(({ module }) => module));
    this.shared = new Map([...groupBy(all, ({ module }) => module)].map(([module, ofModule]) => [module, sharedNames(ofModule)]));
  }

  /** By the name of its type. */
  get counts(): Readonly<Record<string, KindCount>> {
    return Object.fromEntries([...this.kinds.values()].map(({ type, count }) => [type.typeName, count]));
  }

  /** What a report lists beside the modules without a success. */
  get notTested(): readonly string[] {
    const { leftOut } = this.chain.plan;
    const failed = [...this.exampleErrors].flatMap(([source, error]) =>
      error === null ? [] : `${source}, which fails with: ${oneLine(error)}`,
    );
    const untried = this.examples.filter(({ source }) => !this.exampleErrors.has(source)).length;
    return truthy([
      leftOut.length > 0 && `${listed(leftOut)}, which --without leaves out`,
      ...failed,
      untried > 0 && `${untried} of ${counted(this.examples.length, "example")}, because no chain has got so far`,
      LIMITS,
    ]);
  }

  /** @param needs those of a finding, some of which are kinds of message */
  blame(needs: readonly string[]): void {
    for (const need of needs) Object.assign(this.kinds.get(`/${need}`) ?? {}, { isBlamed: true });
  }
}

function sharedNames(kinds: readonly KindCorpus[]): ReadonlySet<string> {
  const names = kinds.flatMap(({ type }) => type.fields.map(({ name }) => name));
  return new Set(names.filter((name, index) => names.indexOf(name) < index));
}

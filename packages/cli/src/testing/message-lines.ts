import { counted, shorten } from "@bft/basics/format";
import { groupBy, listed, truthy } from "@bft/core";
import { byModule, type MessageCoverage, type NamedKind, untestedModules } from "@bft/testing/report/message-coverage";

const ERROR_COLUMNS = 80;

/** One text for each module of a Cosmos chain. */
export function moduleTexts(messages: MessageCoverage): readonly string[] {
  const all = Object.values(messages);
  const reserved = all.filter(({ isReserved }) => isReserved).length;
  const total = `${all.filter(({ succeeded }) => succeeded > 0).length} of ${counted(all.length, "kind")} succeeded`;
  return [
    `${total}${reserved > 0 ? `; the signer of ${reserved} others is an authority` : ""}`,
    ...byModule(messages).map(([module, kinds]) => `${module}: ${kindsText(module, kinds)}`),
  ];
}

function kindsText(module: string, kinds: readonly NamedKind[]): string {
  const short = (type: string) => type.replace(/.*\./, "");
  // The version is named only if the module has the same kind in two of them.
  const nameOf = ({ type }: NamedKind) =>
    kinds.some((other) => other.type !== type && short(other.type) === short(type)) ? type.slice(module.length + 1) : short(type);
  const good = kinds.filter(({ succeeded }) => succeeded > 0);
  const others = kinds.filter(({ succeeded }) => succeeded === 0);
  const byReason = groupBy(others, ({ isReserved, error }) =>
    isReserved ? "the signer is an authority" : shorten(error, ERROR_COLUMNS) || "the test ended before its turn",
  );
  const never = [...byReason].map(([reason, same]) => `${same.map(nameOf).join(", ")} (${reason})`);
  const counts = good.map((kind) => `${kind.succeeded} ${nameOf(kind)}`).join(", ");
  return truthy([counts, never.length > 0 && `never ${never.join(", ")}`]).join("; ");
}

export function untestedText(messages: MessageCoverage | undefined): string | false {
  const modules = untestedModules(messages ?? {});
  return (
    modules.length > 0 &&
    `${modules.length === 1 ? "the module" : "the modules"} ${listed(modules)}, in which no message succeeded`
  );
}

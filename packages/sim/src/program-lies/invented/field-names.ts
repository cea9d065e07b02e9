/** The steps whose first argument is no field. */
const OF_WHOLE_MESSAGE = ["twice", "support", "unsigned", "shift", "echo", "branch", "invent"];

/** A field's name without its places in lists, such as `Votes.Signer` for `Votes.2.Signer`. */
export function withoutPlaces(name: string): string {
  return name.replace(/\.\d+(?=\.|$)/g, "");
}

/** The fields at which the steps of an invented lie aim, without their places. */
export function fieldsChangedBy(lie: string): readonly string[] {
  const names = lie.split("+").flatMap((step) => {
    const [verb = "", field = ""] = step.split(/[(,)]/);
    return OF_WHOLE_MESSAGE.includes(verb) ? [] : withoutPlaces(field);
  });
  return [...new Set(names)];
}

/** The steps after which nothing is left of an earlier change within their field, or might not be. */
const ERASING = ["drop", "zero", "copy", "remove-last", "keep-first", "repeat-first"];

/** The fields of `fieldsChangedBy` whose changes are still in the message after all steps. */
export function fieldsShownBy(lie: string): readonly string[] {
  const steps = lie.split("+");
  const lasting = steps.filter((step, index) => !steps.slice(index + 1).some((later) => erases(later, step)));
  return fieldsChangedBy(lasting.join("+"));
}

function erases(later: string, earlier: string): boolean {
  const [verb = "", outer = ""] = later.split(/[(,)]/);
  const [, field = ""] = earlier.split(/[(,)]/);
  const keepsIt = verb.endsWith("-first") && `${field}.`.startsWith(`${outer}.0.`);
  return ERASING.includes(verb) && field.startsWith(`${outer}.`) && !keepsIt;
}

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

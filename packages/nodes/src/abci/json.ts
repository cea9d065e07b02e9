// JSON as it was written. Parsing it would round large numbers, and lose spaces and escapes.

/** A string, a word or number, or a punctuation mark. */
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|[^\s"[\]{},:]+|\S/g;

/** Where an element of an array, or a key with its value, stands in a text. */
type Member = Readonly<{ start: number; valueStart: number; end: number }>;

/** The text must be valid JSON, with an opening bracket at `open`. */
export function membersAt(text: string, open: number): readonly Member[] {
  const members: Member[] = [];
  let [depth, previous] = [0, ","];
  for (const { 0: token, index } of text.slice(open + 1).matchAll(JSON_TOKEN)) {
    const at = open + 1 + index;
    const isClosing = token === "]" || token === "}";
    if (depth === 0 && isClosing) break;
    if (token !== ",") {
      const member = depth === 0 && previous === "," ? undefined : members.pop();
      const valueStart = depth === 0 && previous === ":" ? at : (member?.valueStart ?? at);
      members.push({ start: member?.start ?? at, valueStart, end: at + token.length });
    }
    depth += Number(token === "[" || token === "{") - Number(isClosing);
    previous = token;
  }
  return members;
}

/** The values of an object, as text. The text must be valid JSON. */
export function rawMembersOf(text: string): Readonly<Record<string, string>> {
  const entries = membersAt(text, text.indexOf("{")).map(({ start, valueStart, end }) => [
    JSON.parse(text.slice(start, text.lastIndexOf(":", valueStart))),
    text.slice(valueStart, end),
  ]);
  return Object.fromEntries(entries);
}

export function objectOfRaw(members: Readonly<Record<string, string>>): string {
  const lines = Object.entries(members).map(([key, value]) => `  ${JSON.stringify(key)}: ${value}`);
  return `{\n${lines.join(",\n")}\n}\n`;
}

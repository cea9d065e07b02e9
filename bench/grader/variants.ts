/** A program with one thing left out or weakened. */
export interface Variant {
  /** Its line and column, and what is different there. The same program always has the same names, and no name twice. */
  readonly name: string;
  readonly text: string;
}

interface Words {
  readonly comment: RegExp;
  readonly always: string;
  readonly never: string;
  readonly nothing: string;
}

const PYTHON: Words = { comment: /#.*|"""[\s\S]*?"""/y, always: "True", never: "False", nothing: "pass" };
const C_LIKE: Words = { comment: /\/\/.*|\/\*[\s\S]*?\*\//y, always: "true", never: "false", nothing: ";" };

const STRING = /[rbfu]*("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`(?:[^`\\]|\\[\s\S])*`)/y;
const REGEXP = /(?<=[(,=:]\s*)\/(?![/*])(?:[^/\\\n]|\\.)+\/[a-z]*/y;

/** Returns every variant of this program. It needs no parser: it looks at words, operators and brackets, which most languages share. */
export function variantsOf(source: string, isPython: boolean): readonly Variant[] {
  const words = isPython ? PYTHON : C_LIKE;
  const code = withoutTexts(source, words);
  const edits = [...conditions(code, words), ...statements(code, words), ...operators(code), ...keys(code, source, words)];
  const seen = new Set<string>();
  return edits.flatMap(({ start, end, instead }) => {
    const text = source.slice(0, start) + instead + source.slice(end);
    if (seen.has(text) || text === source) return [];
    seen.add(text);
    const before = source.slice(0, start);
    const [line, column] = [before.split("\n").length, start - before.lastIndexOf("\n")];
    return [{ name: `${line}:${column}: ${short(source.slice(start, end))} -> ${short(instead)}`, text }];
  });
}

function short(text: string): string {
  const line = text.replace(/\s+/g, " ").trim();
  return line.length > 70 ? `${line.slice(0, 60)}… (${line.length} in all)` : line || "nothing";
}

type Edit = Readonly<{ start: number; end: number; instead: string }>;

/** The same text with blanks in place of comments and strings. What a string calculates, such as `${view}`, stays. */
function withoutTexts(source: string, { comment }: Words): string {
  let code = "";
  const skip = (pattern: RegExp) => {
    pattern.lastIndex = code.length;
    return pattern.exec(source)?.[0] ?? null;
  };
  while (code.length < source.length) {
    const found = skip(comment) ?? skip(REGEXP);
    const text = found ?? (/\w/.test(source[code.length - 1] ?? "") ? null : skip(STRING)) ?? skip(/["'`]/y);
    if (text === null) code += source[code.length];
    else if (found !== null) code += text.replace(/[^\n]/g, " ");
    else if (/^f|^`/.test(text)) code += text.replace(/(\$?\{[^{}]*\})|[^\n]/g, (_, part) => part ?? "_");
    else code += text.replace(/[^\n]/g, "_");
  }
  return code;
}

const OPENING = "([{";
const CLOSING = ")]}";
/** What separates conditions from each other, and from what stands around them. */
const BORDER =
  /&&|\|\||\b(?:and|or|if|else|elif|while|return|for|(?<!is )not(?! in))\b|=>|[;,]|\?(?![.?])|(?<![=!<>])=(?!=)|:(?=\s)|[{}]/y;
const LOGICAL = /^(?:&&|\|\||and|or)$/;
const CONDITIONAL = /^(?:if|elif|while)$/;
const COMPARISON = /[=!]==?|[^=-]>=?|<=?|\b(?:in|is)\b|\.(?:has|includes|every|some)\b|^\s*(?:all|any)\b/;

/** Each condition, and each part of one, is always or never true. */
function conditions(code: string, { always, never }: Words): readonly Edit[] {
  const edits: Edit[] = [];
  const take = (start: number, end: number) => {
    const text = code.slice(start, end);
    const at = start + (text.length - text.trimStart().length);
    const to = start + text.trimEnd().length;
    for (const instead of [always, never]) edits.push({ start: at, end: to, instead });
  };
  /** Reads what stands between two brackets, or the whole program, and returns the place after it. */
  const read = (from: number, isCondition: boolean): number => {
    let [place, start, before] = [from, from, isCondition ? "if" : ""];
    const finish = (next: string) => {
      const text = code.slice(start, place);
      const isPart =
        LOGICAL.test(before) || LOGICAL.test(next) || CONDITIONAL.test(before) || COMPARISON.test(withoutBrackets(text));
      if (text.trim() !== "" && isPart && !/^\s*(?:const|let|var|def|import|function)\b/.test(text) && !/^for\b/.test(before))
        take(start, place);
    };
    while (place < code.length) {
      const sign = code[place] as string;
      BORDER.lastIndex = place;
      const border = BORDER.exec(code)?.[0];
      if (CLOSING.includes(sign) || (sign === "\n" && from === 0)) {
        finish("");
        if (sign !== "\n") return place;
        place += 1;
        [start, before] = [place, ""];
      } else if (border !== undefined && border !== "{") {
        finish(border);
        place += border.length;
        [start, before] = [place, border];
      } else if (OPENING.includes(sign)) {
        const isCondition = /\b(?:if|while)\s*$/.test(code.slice(Math.max(0, place - 8), place)) && always === "true";
        if (sign === "{") finish("");
        place = read(place + 1, isCondition) + 1;
        if (sign === "{" || isCondition) [start, before] = [place, ""];
      } else place += 1;
    }
    return place;
  };
  for (let place = 0; place < code.length;) place = read(place, false) + 1;
  return edits;
}

/** Returns the text without what stands in brackets. */
function withoutBrackets(text: string): string {
  const shorter = text.replace(/[([{][^()[\]{}]*[)\]}]/g, "");
  return shorter === text ? text : withoutBrackets(shorter);
}

/** Each call or assignment on a line of its own is left out, such as one that saves or sends something. */
function statements(code: string, { nothing }: Words): readonly Edit[] {
  const isPython = nothing === "pass";
  const edits: Edit[] = [];
  for (const { 0: line, index } of code.matchAll(/.+/g)) {
    const text = line.trim();
    const isWhole = isPython ? !/[:,([{\\]$/.test(text) : text.endsWith(";");
    const isDeclaration =
      /^(?:const|let|var|import|from|global|nonlocal|return|pass|continue|break|def|class|and|or|[)\]}@"'_&|?:.])/.test(text);
    if (text === "" || !isWhole || isDeclaration || !isBalanced(text)) continue;
    const start = index + line.indexOf(text);
    // What follows a condition on the same line is left out with it.
    if (/^(?:if|for|while|else|elif)\b/.test(text)) continue;
    edits.push({ start, end: start + text.length, instead: nothing });
  }
  return edits;
}

function isBalanced(text: string): boolean {
  let depth = 0;
  for (const sign of text) {
    if (OPENING.includes(sign)) depth += 1;
    if (CLOSING.includes(sign)) depth -= 1;
    if (depth < 0) return false;
  }
  return depth === 0;
}

const OPERATORS: readonly (readonly [found: RegExp, instead: string])[] = [
  [/(?<= )<(?= )/g, "<="],
  [/(?<= )<=(?= )/g, "<"],
  [/(?<= )>(?= )/g, ">="],
  [/(?<= )>=(?= )/g, ">"],
  [/ [+-] 1\b/g, ""],
  [/\b2 \* /g, ""],
  [/\bmax\(/g, "min("],
  [/\bmin\(/g, "max("],
  [/\bsorted\(/g, "list("],
  [/\breverse=True/g, "reverse=False"],
  [/\.(?:toS|s)ort\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)/g, ""],
];

/** Comparisons, sums and orders are slightly wrong. */
function operators(code: string): readonly Edit[] {
  return OPERATORS.flatMap(([found, instead]) =>
    [...code.matchAll(found)].map(({ 0: text, index }) => ({ start: index, end: index + text.length, instead })),
  );
}

/** What has one name in common counts as the same, although something else differs: a part of a tuple, list or text is left out. */
function keys(code: string, source: string, { nothing }: Words): readonly Edit[] {
  const empty = nothing === "pass" ? "None" : "null";
  const inTexts = [...code.matchAll(/\$\{[^{}]*\}|(?<=_)\{[^{}]*\}|\{[^{}]*\}(?=_)/g)].filter(
    ({ index }) => source[index] !== "_",
  );
  const texts = inTexts.map(({ 0: text, index }) => ({ start: index, end: index + text.length, instead: "" }));
  const parts = [...code.matchAll(/(?<![\w)\]]\s*)[([]([^()[\]{}]+,[^()[\]{}]*)[)\]](?!\s*(?:=>|=[^=]|\{|in\b))/g)].flatMap(
    ({ 0: text, index }) => {
      let start = index + 1;
      return text
        .slice(1, -1)
        .split(",")
        .map((part) => {
          const edit = { start: start + (part.length - part.trimStart().length), end: start + part.length, instead: empty };
          start += part.length + 1;
          return edit;
        });
    },
  );
  return [...texts, ...parts.filter(({ start, end }) => end > start)];
}

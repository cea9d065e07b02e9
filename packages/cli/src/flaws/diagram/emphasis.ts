import { type Line, paragraph, type Span, span, type Tone } from "../../terminal/line.ts";

/** A paragraph in which a phrase of the first line has another tone. */
export function paragraphWith(text: string, width: number, tone: Tone, phrase: Span): readonly Line[] {
  const [first = [], ...rest] = paragraph(text, width, tone);
  const marked = first.flatMap((part) => {
    const at = part.text.indexOf(phrase.text);
    return at < 0 ? part : [span(part.text.slice(0, at), tone), phrase, span(part.text.slice(at + phrase.text.length), tone)];
  });
  return [marked, ...rest];
}

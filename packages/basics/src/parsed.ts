/** `error` is one sentence that says why the text is invalid. */
export type Parsed<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: string };

export function accept<T>(value: T): Parsed<T> {
  return { ok: true, value };
}

export function refuse(error: string): Parsed<never> {
  return { ok: false, error };
}

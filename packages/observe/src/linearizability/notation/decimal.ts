/** A number without rounding: `sign` × 0.`digits` × 10^`exponent`. The digits neither begin nor end with a zero. */
export interface Decimal {
  readonly sign: -1 | 0 | 1;
  readonly digits: string;
  readonly exponent: number;
}

/** Returns null unless the text is a number such as `12`, `-0.5` or `1e9`. */
export function decimalIn(text: string): Decimal | null {
  const [, sign, whole, fraction = "", exponent = "0"] = /^([-+]?)(\d+)(?:\.(\d*))?(?:[eE]([-+]?\d{1,9}))?$/.exec(text) ?? [];
  if (whole === undefined) return null;
  const all = whole + fraction;
  const first = all.search(/[1-9]/);
  if (first === -1) return { sign: 0, digits: "", exponent: 0 };
  let end = all.length;
  while (all[end - 1] === "0") end -= 1;
  return { sign: sign === "-" ? -1 : 1, digits: all.slice(first, end), exponent: whole.length - first + Number(exponent) };
}

export function compareDecimals(a: Decimal, b: Decimal): number {
  const byDigits = Number(a.digits > b.digits) - Number(a.digits < b.digits);
  return a.sign - b.sign || a.sign * (a.exponent - b.exponent || byDigits);
}

const ZEROS_MAX = 30;

/** Equal numbers get the same text. */
export function decimalText({ sign, digits, exponent }: Decimal): string {
  if (sign === 0) return "0";
  const minus = sign === -1 ? "-" : "";
  if (exponent < -ZEROS_MAX || exponent > digits.length + ZEROS_MAX) return `${minus}0.${digits}e${exponent}`;
  if (exponent <= 0) return `${minus}0.${"0".repeat(-exponent)}${digits}`;
  if (exponent >= digits.length) return minus + digits.padEnd(exponent, "0");
  return `${minus}${digits.slice(0, exponent)}.${digits.slice(exponent)}`;
}

import { isObject, mapFields } from "../../base/collections.ts";
import { isNatural } from "../../base/ids.ts";

/** Describes a value in a trace. Traces are JSON lines from files that anybody can write. */
export interface Field<T> {
  /** Checks only the outermost type, to be fast. */
  accepts(value: unknown): boolean;
  /** Checks the whole value, and cuts off long texts and lists. @throws Malformed */
  read(value: unknown): T;
}

export type Fields = Readonly<Record<string, Field<unknown>>>;
type ValueOf<F> = F extends Field<infer T> ? T : never;
export type Struct<F extends Fields> = {
  readonly [K in keyof F as undefined extends ValueOf<F[K]> ? never : K]: ValueOf<F[K]>;
} & { readonly [K in keyof F as undefined extends ValueOf<F[K]> ? K : never]?: ValueOf<F[K]> };

export class Malformed extends Error {}

const TEXT_MAX = 200;
const LIST_MAX = 2048;

export function field<T>(accepts: (value: unknown) => boolean, read = (value: T): T => value): Field<T> {
  return {
    accepts,
    read(value) {
      if (!accepts(value)) throw new Malformed();
      return read(value as T);
    },
  };
}

/** A time or a duration in milliseconds. */
export const time = field<number>(Number.isFinite);

export const natural = field<number>(Number.isFinite, (value) => {
  if (!isNatural(value)) throw new Malformed();
  return value;
});

export const boolean = field<boolean>((value) => typeof value === "boolean");

export const text = field<string>(
  (value) => typeof value === "string",
  (value) => (value.length > TEXT_MAX ? `${value.slice(0, TEXT_MAX)}…` : value),
);

export function orNull<T>(one: Field<T>): Field<T | null> {
  return field<T | null>(
    (value) => value === null || one.accepts(value),
    (value) => (value === null ? null : one.read(value)),
  );
}

/** For a field that only some events of a kind have, or that earlier releases did not write. */
export function optional<T>(one: Field<T>): Field<T | undefined> {
  return field<T | undefined>(
    (value) => value === undefined || one.accepts(value),
    (value) => (value === undefined ? undefined : one.read(value)),
  );
}

export function list<T>(item: Field<T>): Field<readonly T[]> {
  return field<readonly T[]>(Array.isArray, (values) => values.slice(0, LIST_MAX).map((value) => item.read(value)));
}

export function struct<F extends Fields>(fields: F): Field<Struct<F>> {
  return field<Struct<F>>(isObject, (value) => readFields(fields, value));
}

function readFields<F extends Fields>(fields: F, value: Readonly<Record<string, unknown>>): Struct<F> {
  return mapFields(fields, ({ read }, name) => read(value[name])) as Struct<F>;
}

/** A kind of event or statement: its fields, and the sentence that people read. */
export interface Kind<F extends Fields = Fields> {
  readonly fields: F;
  say(one: Struct<F>): string;
}

export function kind<F extends Fields>(fields: F, say: (one: Struct<F>) => string): Kind<F> {
  return { fields, say };
}

export type Kinds = Readonly<Record<string, Kind>>;
export type UnionOf<K extends Kinds> = {
  [Name in keyof K & string]: { readonly kind: Name } & Struct<K[Name]["fields"]>;
}[keyof K & string];

export function union<K extends Kinds>(kinds: K): Field<UnionOf<K>> & { say(one: UnionOf<K>): string } {
  const one = field<UnionOf<K>>(isObject, (value) => {
    if (!Object.hasOwn(kinds, value.kind)) throw new Malformed();
    return { kind: value.kind, ...readFields((kinds[value.kind] as Kind).fields, value) } as UnionOf<K>;
  });
  return { ...one, say: (value) => (kinds[value.kind] as Kind).say(value as never) };
}

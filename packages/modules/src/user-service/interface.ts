/** The state of a service. Only the store keeps values from one operation to the next. Variables do not. */
export interface Store {
  get(key: string): string | undefined;
  put(key: string, value: string): void;
  /** Returns true if the key existed. */
  delete(key: string): boolean;
  /** Returns the entries with `from <= key < to`, in order. */
  scan(from?: string, to?: string, limit?: number): readonly (readonly [key: string, value: string])[];
}

/**
 * What an operation can access besides the store.
 * All replicas pass the same values, except for `seq` in an unordered (fast) read.
 */
export interface Context {
  /** The client's id. */
  readonly client: number;
  /** The sequence number of the batch. */
  readonly seq: number;
}

export type Result =
  string | number | boolean | bigint | null | undefined | { readonly ok: boolean; readonly value: string | null };

/** Your own service: a function that executes one operation. */
export type Service = (store: Store, operation: string, context: Context) => Result;

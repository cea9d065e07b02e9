import type { Counterexample } from "@bft/counterexamples";

/** What `bft play` writes into a page for a transcript, or for a protocol without one. `like` names a template. */
export type OwnBoard = Readonly<
  { name: string; lesson?: readonly string[] } & (
    | { text: string; story: Counterexample | null; retrial?: Retrial | undefined }
    | { protocol: string; like?: string }
  )
>;

/** The replay of a finding on code that might have changed since. */
export interface Retrial {
  /** What the finding has recorded, such as `fork`. */
  readonly violation: string;
  /** The player has chosen another protocol than that of the finding, so the same violation is worth a word. */
  readonly isOtherFile: boolean;
  /** The replay has left out the checker that found it. */
  readonly isUnchecked: boolean;
  /** Where and why the replay has left the finding's script, if it has. */
  readonly misfit: Readonly<{ line: number; reason: string }> | null;
  /** The file records too little to tell whether the replay has left the script. */
  readonly isUnconfirmed: boolean;
  /** The command that searches the changed code. */
  readonly search: string;
}

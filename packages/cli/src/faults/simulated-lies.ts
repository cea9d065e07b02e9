// Users' lies, protocols and programs need the simulator's loader, so `bft byzantine` imports this file only for them.

import { asMisuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag, shellWord } from "@bft/basics/errors";
import { isCustomModule } from "@bft/core";
import { classicNamed } from "@bft/core/protocols";
import { type BehaviourInfo, behaviourOf, behavioursOf, CLIENT_BEHAVIOURS } from "@bft/lies";
import { UNFIT } from "@bft/sim/program";
import { allowCustomModules, allowProgram, isProgram } from "@bft/testing/user-code/custom-code";
import { type Output, outputWidth } from "../command-line/output.ts";
import {
  behaviourLines,
  builtInBehaviourNamed,
  firstLiesLines,
  grouped,
  instructiveFirst,
  programLiesLines,
} from "./behaviours.ts";

/** `name` can also be a user's file. */
export function behaviourNamed(protocol: string, name: string): BehaviourInfo {
  if (!isCustomModule(name)) return builtInBehaviourNamed(protocol, name, isProgram(protocol));
  allowCustomModules();
  return asMisuse(() => behaviourOf(protocol, name), "", "bad-lie");
}

type ListFlags = Readonly<{ dir: string; all: boolean; protocol: string | undefined }>;

export function listLies(protocol: string, flags: ListFlags, output: Output): void {
  allowCustomModules();
  const program = allowProgram(protocol);
  const lies = asMisuse(() => behavioursOf(protocol), "--protocol: ").filter(({ group }) => group !== UNFIT);
  // Programs run only in the simulator, where all their clients are honest. Classics have no clients.
  const behaviours = grouped([...lies, ...(program === null && classicNamed(protocol) === null ? CLIENT_BEHAVIOURS : [])]);
  const columns = outputWidth(80);
  const which = flags.protocol === undefined ? dirFlag(flags.dir) : ` --protocol ${shellWord(flags.protocol)}`;
  const lines = flags.all
    ? [...behaviourLines(instructiveFirst(behaviours), columns, protocol), ...programLiesLines(program !== null, columns)]
    : firstLiesLines(behaviours, columns, `${bft`byzantine --list --all`}${which}`);
  output.answer({ behaviours }, lines);
}

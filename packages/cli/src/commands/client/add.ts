import { fchmodSync, fstatSync } from "node:fs";
import { misuse } from "@bft/basics/cli-error";
import { bft } from "@bft/basics/commands";
import { dirFlag, ignoring } from "@bft/basics/errors";
import { clientFile, PROGRAM_NAME } from "@bft/replica";
import { folderCommand } from "../../command-line/command.ts";
import { requiredArg } from "../../command-line/flags.ts";

export default folderCommand({
  summary: "give a program on another host an identity of its own",
  description: [
    "Prints a file with everything that the program needs: the cluster's addresses and public keys, and the secret key of one client. Whoever has the file can submit operations as this client, so keep it secret. Only one program can use it at a time.",
    "If you add the same name again, you get the same identity, for example because the file was lost.",
  ],
  examples: ["bft client add web1 > web1.json", "bft gateway --client web1.json --http 8080 # on the other host"],
  args: { name: requiredArg("a name for the program, such as web1") },
  async run({ args, flags, output }) {
    const { name } = args;
    if (!PROGRAM_NAME.test(name)) throw misuse(`"${name}" is not a name; use up to 64 letters, digits, dots and hyphens`);
    const { id, text } = await clientFile(flags.dir, name);
    // If the user redirects the secret key to a file, the shell usually lets all users read that file.
    const { fd } = process.stdout;
    if (fstatSync(fd).isFile() && ignoring(["EPERM"], () => fchmodSync(fd, 0o600)) === null)
      output.warn("the file belongs to another user, who must protect its secret key with: chmod 600");
    process.stdout.write(flags.json ? `${JSON.stringify(JSON.parse(text))}\n` : text);
    output.hint(`${name} is client ${id}; list all such clients with: ${bft`client list`}${dirFlag(flags.dir)}`);
  },
});

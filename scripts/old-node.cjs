// The scripts of npm load this file first, because an old Node.js can't even read the others.
if (Number.parseInt(process.versions.node, 10) < 26) {
  process.stderr.write(`error: bft needs Node.js 26 or newer, but this is ${process.versions.node}; see https://nodejs.org\n`);
  process.exit(1);
}

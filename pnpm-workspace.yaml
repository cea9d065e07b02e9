packages:
  - packages/*

# One pnpm version for everybody: `packageManager` in package.json names it, and pnpm must not fetch another one by itself.
pmOnFail: ignore
# .npmrc switches this off for npm.
save: true
saveExact: true
linkWorkspacePackages: true
# Only these may run a script when they are installed. cbor-extract is an optional speed-up that cbor-x does without.
allowBuilds:
  esbuild: true
  cbor-extract: false

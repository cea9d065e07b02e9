packages:
  - packages/*

# One pnpm version for everybody: `packageManager` in package.json names it, and pnpm must not fetch another one by itself.
# For pnpm 10, null means false. Later versions warn about this setting if it has any other value.
managePackageManagerVersions: null
# The same for pnpm 11 and later.
pmOnFail: ignore
# .npmrc switches this off for npm.
save: true
saveExact: true
linkWorkspacePackages: true
# Only these may run a script when they are installed. cbor-extract is an optional speed-up that cbor-x does without.
allowBuilds:
  esbuild: true
  cbor-extract: false

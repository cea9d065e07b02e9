/** The variables for a process that doesn't use TLS. Node.js would need 50 ms at each start to read further certificates. */
export function plainEnvironment(): NodeJS.ProcessEnv {
  const { NODE_EXTRA_CA_CERTS: _, ...others } = process.env;
  return others;
}

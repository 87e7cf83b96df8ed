import { writeFileSync } from 'node:fs';
import { LauncherProblem } from './launcher-io.ts';
import { type ServerOptions, systemError } from './server-options.ts';

/** Writes the file of `-dev-cluster-json`, from which a test reads how to reach the servers. */
export function writeClusterJson(
  { dev, flags }: ServerOptions,
  urls: readonly string[],
  caFile: string,
  rootToken: string,
): void {
  const file = flags.get('dev-cluster-json');
  if (!dev || !file) return;
  const nodes = urls.map(url => ({ api_address: url }));
  try {
    writeFileSync(file, `${JSON.stringify({ nodes, ca_cert_path: caFile, root_token: rootToken })}\n`);
  } catch (error) {
    throw new LauncherProblem(`Error writing -dev-cluster-json: ${systemError('open', file, error)}`);
  }
}

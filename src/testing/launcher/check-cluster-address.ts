import type { Facts } from '../wire/flavor.ts';
import { goQuote } from '../wire/go-quote.ts';
import { urlProblem } from '../wire/url-problem.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { type ServerOptions, serverEnv } from './server-options.ts';

/** Servers ignore `cluster_addr` unless the storage supports HA, but not the environment variable. */
export function checkClusterAddress({ config, dev }: ServerOptions, facts: Facts, io: LauncherIo): void {
  const { apiAddress, clusterAddress: address, disableClustering, storage } = config;
  const isRaft = !dev && storage?.type === 'raft';
  if (!isRaft && (disableClustering || serverEnv(facts, io, 'CLUSTER_ADDR') === undefined)) return;
  if (!address)
    throw new LauncherProblem(
      `${facts.openbao ? 'c' : 'C'}luster address must be set when using raft storage`,
    );
  if (address === apiAddress)
    throw new LauncherProblem(
      `${facts.openbao ? 'a' : 'A'}ddress ${goQuote(address)} used for both API and cluster addresses`,
    );
  // Servers render a go-sockaddr template first, which the fake cannot.
  if (/\{\{.*\}\}/.test(address)) return;
  const problem = /^([a-z][a-z\d+.-]*:|[:/])/i.test(address)
    ? urlProblem(address, facts.strictUrlColons)
    : `parse ${goQuote(address)}: invalid URI for request`;
  if (problem !== undefined)
    throw new LauncherProblem(`Error parsing cluster address ${address}: ${problem}`);
}

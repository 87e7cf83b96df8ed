import type { RequestOptions } from 'node:https';
import type { Facts } from '../wire/flavor.ts';
import type { LauncherIo } from './launcher-io.ts';
import { LauncherProblem } from './launcher-io.ts';
import { FlagError, type ReadFlags, readFlags } from './read-flags.ts';
import { defaultAddress, getJson, tlsOptions } from './request-server.ts';
import { clientFlags } from './server-flags.ts';
import { serverEnv } from './server-options.ts';
import { curlLine, type StatusHeaders, statusHeaders } from './status-headers.ts';

type Status = Readonly<Record<string, unknown>>;

/** Runs `status`. Returns 0 if unsealed, 2 if sealed, 1 if the server cannot be reached. */
export async function runStatus(args: readonly string[], facts: Facts, io: LauncherIo): Promise<number> {
  try {
    return await status(statusFlags(args, facts), facts, io);
  } catch (error) {
    if (!(error instanceof LauncherProblem)) throw error;
    io.err(`${error.message}\n`);
    return 1;
  }
}

async function status({ flags, lists }: ReadFlags, facts: Facts, io: LauncherIo): Promise<number> {
  const address = flags.get('address') ?? serverEnv(facts, io, 'ADDR') ?? defaultAddress;
  const showsCurl = flags.get('output-curl-string') === 'true';
  const url = new URL('/v1/sys/seal-status', address);
  let trust: RequestOptions;
  let headers: StatusHeaders;
  try {
    trust = tlsOptions(flags, facts, io);
    headers = statusHeaders(lists.get('header') ?? [], flags.get('wrap-ttl'));
  } catch (error) {
    const unable = showsCurl ? '\nUnable to generate cURL string from command' : '';
    throw new LauncherProblem((error as Error).message + unable);
  }
  if (showsCurl) {
    io.out(`${curlLine(url, headers, { insecure: !trust.rejectUnauthorized, facts, io })}\n`);
    return 0;
  }
  if (flags.get('output-policy') === 'true') {
    io.out('path "sys/seal-status" {\n  capabilities = ["read"]\n}\n');
    return 0;
  }
  let seal: Status;
  let leader: Status;
  try {
    const options = { ...trust, headers: Object.fromEntries(headers) };
    seal = (await getJson(url, options)).body;
    leader =
      seal['sealed'] === false ? (await getJson(new URL('/v1/sys/leader', address), options)).body : {};
  } catch (error) {
    throw new LauncherProblem(`Error checking seal status: ${(error as Error).message}`);
  }
  if ((flags.get('format') ?? serverEnv(facts, io, 'FORMAT')) === 'json') {
    io.out(`${JSON.stringify({ ...seal, ha_enabled: leader['ha_enabled'] ?? false }, null, 2)}\n`);
  } else {
    io.out(statusTable(seal, leader));
  }
  return seal['sealed'] === true ? 2 : 0;
}

function statusFlags(args: readonly string[], facts: Facts): ReadFlags {
  if (facts.flavor === 'openbao-2.7' && args.some(arg => /^--?field(?:=|$)/.test(arg)))
    throw new LauncherProblem('vault-fake: the fake does not support status -field; use the real bao CLI');
  try {
    return readFlags(args, { ...clientFlags, format: 'string' });
  } catch (error) {
    if (error instanceof FlagError) throw new LauncherProblem(error.message);
    throw error;
  }
}

function statusTable(status: Status, leader: Status): string {
  const rows: [string, unknown][] = [
    ['Seal Type', status['type']],
    ['Initialized', status['initialized']],
    ['Sealed', status['sealed']],
    ['Total Shares', status['n']],
    ['Threshold', status['t']],
  ];
  if (status['sealed'] === true && status['initialized'] === true) {
    rows.push(
      ['Unseal Progress', `${status['progress']}/${status['t']}`],
      ['Unseal Nonce', status['nonce'] || 'n/a'],
    );
  }
  rows.push(['Version', status['version']]);
  if (status['commit_date']) rows.push(['Commit Date', status['commit_date']]);
  if (status['build_date']) rows.push(['Build Date', status['build_date']]);
  rows.push(['Storage Type', status['storage_type']]);
  if (status['cluster_name'])
    rows.push(['Cluster Name', status['cluster_name']], ['Cluster ID', status['cluster_id']]);
  rows.push(['HA Enabled', leader['ha_enabled'] ?? status['storage_type'] === 'raft']);
  if (leader['ha_enabled'] === true) {
    rows.push(
      ['HA Cluster', leader['leader_cluster_address'] || 'n/a'],
      ['HA Mode', leader['is_self'] ? 'active' : 'standby'],
    );
    if (!leader['is_self']) rows.push(['Active Node Address', leader['leader_address'] || '<none>']);
  }
  const width = Math.max(...rows.map(([name]) => name.length)) + 4;
  return [['Key', 'Value'] as const, ['---', '-----'] as const, ...rows]
    .map(([name, value]) => `${name.padEnd(width)}${String(value)}\n`)
    .join('');
}

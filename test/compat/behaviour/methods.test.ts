import { expect, it } from 'vitest';
import * as engines from '../../../src/engines/index.ts';
import type { Transport } from '../../../src/http/transport.ts';
import * as client from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import * as secrets from '../../../src/secrets/index.ts';
import { networkError, scriptedTransport } from '../../unit/http/scripted-transport.ts';
import { addedFields } from '../contract/corrections.ts';
import { lastRelease, readKept } from '../releases.ts';
import { argumentsOf, callMethod, type RecordedCall } from './method-calls.ts';

const build = { ...client, ...engines, ...lifecycle, ...secrets };
const recorded: readonly RecordedCall[] = readKept(lastRelease, 'methods');

/** The client may add these by itself. A call must work the same if a mock has no handler for them. */
const probes = ['/v1/sys/health', '/v1/sys/leader', '/v1/sys/seal-status', '/v1/auth/token/lookup-self'];

// Every recorded call succeeds, so the only sentences that are compared are those of the replayed responses.
it.each(recorded)(`$name sends and returns what it did in ${lastRelease} (%#)`, async expected => {
  const replay = scriptedTransport(...expected.exchanges.map(({ response }) => response));
  const unmocked = scriptedTransport(networkError('ERR_NOCK_NO_MATCH'));
  const known = new Set(expected.exchanges.map(({ request }) => Object(request).path));
  const isNewProbe = (path: string) => probes.includes(path) && !known.has(path);
  const transport: Transport = request => (isNewProbe(request.path) ? unmocked : replay)(request);
  const { call } = await callMethod(build, { ...expected, transport }, expected.name, argumentsOf(expected));
  const added = addedFields.find(({ method }) => method === expected.name)?.fields;
  expect(call).toEqual(added ? { ...expected, result: { ...Object(expected.result), ...added } } : expected);
});

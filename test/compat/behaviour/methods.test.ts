import { expect, it } from 'vitest';
import * as engines from '../../../src/engines/index.ts';
import type { Transport } from '../../../src/http/transport.ts';
import * as client from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import * as secrets from '../../../src/secrets/index.ts';
import { networkError, scriptedTransport } from '../../unit/http/scripted-transport.ts';
import { changedFields } from '../contract/corrections.ts';
import { lastRelease, readKept } from '../releases.ts';
import { argumentsOf, callMethod, type RecordedCall } from './method-calls.ts';

const build = { ...client, ...engines, ...lifecycle, ...secrets };
const recorded: readonly RecordedCall[] = readKept(lastRelease, 'methods');

/** The client sends these by itself, so a release may add, drop or reorder them. */
const probes = ['/v1/sys/health', '/v1/sys/leader', '/v1/sys/seal-status', '/v1/auth/token/lookup-self'];

const pathOf = (request: unknown): string => Object(request).path.replace('?standbyok=true', '');

const requestsOf = ({ exchanges }: RecordedCall): unknown[] =>
  exchanges.map(({ request }) => request).filter(request => !probes.includes(pathOf(request)));

/** A mock that matches by method and path, and has a handler only for what the last release sent. */
function mockOf({ exchanges }: RecordedCall): Transport {
  const handlers = [...exchanges];
  return sent => {
    const index = handlers.findIndex(
      ({ request }) => Object(request).method === sent.method && pathOf(request) === pathOf(sent),
    );
    const [handler] = index < 0 ? [] : handlers.splice(index, 1);
    return scriptedTransport(handler?.response ?? networkError('ERR_NOCK_NO_MATCH'))(sent);
  };
}

// Every recorded call succeeds, so the only sentences that are compared are those of the replayed responses.
it.each(recorded)(`$name sends and returns what it did in ${lastRelease} (%#)`, async expected => {
  const target = { ...expected, transport: mockOf(expected) };
  const { call } = await callMethod(build, target, expected.name, argumentsOf(expected));
  const changed = changedFields.find(({ method }) => method === expected.name)?.fields;
  expect(requestsOf(call)).toMatchObject(requestsOf(expected));
  expect(call.result).toEqual(changed ? { ...Object(expected.result), ...changed } : expected.result);
});

import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import * as engines from '../../../src/engines/index.ts';
import * as client from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import * as secrets from '../../../src/secrets/index.ts';
import { allMethods } from '../../package/conventions/methods.ts';
import { scriptedTransport } from '../../unit/http/scripted-transport.ts';
import { argumentsOf, callMethod, type RecordedCall } from './method-calls.ts';

const build = { ...client, ...engines, ...lifecycle, ...secrets };
const recorded: readonly RecordedCall[] = JSON.parse(
  gunzipSync(readFileSync(new URL('a1ebe7e/methods.json.gz', import.meta.url))).toString(),
);

/** Add a method here if it is newer than the recording. */
const unreleased: readonly string[] = [];

it('the recording has every public method', () => {
  const names = new Set(recorded.map(({ name }) => name));
  expect(allMethods.map(({ name }) => name).filter(name => !names.has(name))).toEqual(unreleased);
});

it.each(recorded)('$name sends and returns what it did in a1ebe7e (%#)', async expected => {
  const transport = scriptedTransport(...expected.exchanges.map(({ response }) => response));
  const { call } = await callMethod(build, { ...expected, transport }, expected.name, argumentsOf(expected));
  expect(call).toEqual(expected);
});

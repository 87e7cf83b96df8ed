import { expect, it } from 'vitest';
import type { Envelope } from '../../../src/core/envelope.ts';
import { VaultClient } from '../../../src/index.ts';
import { readRecording } from '../../fidelity/recording.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';

function read(body: object): Promise<Envelope> {
  return new VaultClient({ address: 'http://vault.invalid', transport: scriptedTransport({ body }) }).read(
    'a/b',
  );
}

it.each([
  { data: { keys: ['app'] } },
  { data: { username: 'app' }, lease_id: 'a/b/1', lease_duration: 60, mount_type: 'database' },
  { auth: { client_token: 'issued' } },
  { wrap_info: { token: 'wrapping' } },
  { lease_id: 'a/b/1', lease_duration: 60, renewable: true },
  { warnings: ['deprecated'] },
])('a raw call completes an envelope without request_id (%#)', async body => {
  expect(await read(body)).toMatchObject({ request_id: '', data: null, auth: null, warnings: null, ...body });
});

it.each([{}, { data: 'text' }, { data: {}, colour: 'blue' }])('a raw call returns %j as data', async body => {
  expect((await read(body)).data).toEqual(body);
});

it.each(['openbao-2.6', 'openbao-2.7', 'vault-1.21', 'vault-2.0'] as const)(
  'a raw call returns each recorded response of %s that has no request_id as data',
  async flavor => {
    const bodies = [...(readRecording(flavor, [])?.scenarios.values() ?? [])]
      .flatMap(({ exchanges }) => exchanges)
      .filter(({ status, body }) => status < 300 && body.startsWith('{') && !body.includes('"request_id"'))
      .map(({ body }) => body);
    expect(bodies.length).toBeGreaterThan(100);
    for (const text of new Set(bodies)) {
      // Recordings replace some numbers with placeholders.
      const body: object = JSON.parse(
        text.replace(/"(?:[^"\\]|\\.)*"|<[^>]*>/g, part => (part[0] === '<' ? '0' : part)),
      );
      expect((await read(body)).data).toEqual(body);
    }
  },
);

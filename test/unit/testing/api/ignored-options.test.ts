import { expect, it } from 'vitest';
import type { FakeCluster } from '../../../../src/testing/index.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';

const handle = (): undefined => undefined;

it.each<[string, (fake: FakeCluster) => unknown, RegExp | undefined]>([
  ['restart with a flavor as text', fake => fake.restart('node1', 'openbao-2.6' as never), /\{ flavor/],
  ['restart in forEach', fake => ['node1', 'node2'].forEach(fake.restart as never, fake), undefined],
  ['audit.lines with a device as text', fake => fake.audit.lines('file' as never), /\{ device/],
  [
    'a stub with max_lease_ttl',
    fake => fake.stubEngine('a', { handle, max_lease_ttl: 1 } as never),
    /"maxLeaseTtl"/,
  ],
  ['a stub with its own state', fake => fake.stubEngine('a', { handle, calls: [] } as never), undefined],
])('the fake warns only of ignored input: %s', (_, call, warning) => {
  const fake = createFakeCluster({
    audit: [{ type: 'file', path: 'file', options: { file_path: 'discard' } }],
  });
  fake.initAndUnseal();
  const warnings = captureWarnings();
  call(fake);
  expect(warnings).toEqual(warning ? [expect.stringMatching(warning)] : []);
});

it('listen rejects client_ca, without which it would accept any client', async () => {
  const tls = { cert: 'cert.pem', key: 'key.pem', client_ca: 'ca.pem' };
  await expect(createFakeCluster().listen({ tls })).rejects.toMatchObject({ where: 'client_ca' });
});

import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { isUpgraded } from '../../../src/lifecycle/bootstrap/changes/mounts.ts';
import { type Step, scriptedTransport } from '../http/scripted-transport.ts';

const check = (mount: string, step: Step) =>
  isUpgraded(
    new VaultClient({ address: 'http://node1:8200', transport: scriptedTransport(step) }),
    mount,
    {},
  );

it('isUpgraded, the readiness check of a new KV v2 engine, throws UNSUPPORTED_BY_SERVER for another engine', async () => {
  await expect(check('old', { body: { data: {} } })).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_SERVER' });
});

it('isUpgraded does not mistake a 403 from a mount named "upgrading" for a KV v2 upgrade in progress', async () => {
  expect(await check('upgrading', { status: 403, body: { errors: ['permission denied'] } })).toBe(true);
});

it('isUpgraded rethrows an error that is neither a 403 nor the message that a KV v2 upgrade is in progress', async () => {
  const rejection = { status: 400, body: { errors: ['invalid request'] } };
  await expect(check('secret', rejection)).rejects.toMatchObject({ code: 'INVALID_REQUEST' });
});

it('isUpgraded treats a KV v2 engine as ready if a gateway blocks reading its configuration', async () => {
  expect(await check('secret', { status: 403 })).toBe(true);
});

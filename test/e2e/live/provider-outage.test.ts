import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { openSession, VaultClient } from '../../../src/index.ts';
import { FakeClock } from '../../../src/testing/controls/fake-clock.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { createDoomedFolder } from '../../servers/reaper.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { mountLogin } from '../../support/logins/describe-login.ts';
import { oktaAuthority } from '../../support/logins/directory-stand-ins.ts';
import { type LoginType, loginCases } from '../../support/logins/login-cases.ts';
import { skipToEvent } from '../../support/logins/skip-to-event.ts';

/** Returns the built-in auth methods that query their provider at a renewal. */
function methodsOf(id: string): readonly LoginType[] {
  if (id.startsWith('vault')) return ['ldap', 'radius', 'okta', 'github'];
  return id < 'openbao-2.7' ? ['ldap', 'radius'] : ['kubernetes'];
}

describeOnServers('a session whose identity provider is unreachable', ({ id }) => {
  let address: string;
  let root: VaultClient;
  beforeAll(async () => {
    const caFile = join(createDoomedFolder(), 'ca.pem');
    writeFileSync(caFile, oktaAuthority.caPem);
    const cluster = await startCluster({ flavor: id, storage: 'inmem', env: { SSL_CERT_FILE: caFile } });
    address = cluster.first.address;
    root = new VaultClient({ address, token: (await initAndUnseal(cluster)).rootToken });
    return () => cluster.stop();
  });

  // The minimal build of Vault has none of these methods.
  it.skipIf(id === 'vault-1.21.0').each(methodsOf(id))('keeps renewing its %s token', async type => {
    const { setUp, method } = loginCases[type];
    const [running, stopped] = [await setUp(), await setUp()];
    await using _ = running.standIn;
    await stopped.standIn?.[Symbol.asyncDispose]();
    const mount = await mountLogin(root, type, running.writes);
    await root.write(`sys/auth/${mount}/tune`, { default_lease_ttl: '1h' });
    const clock = new FakeClock();
    const vault = new VaultClient({ address, clock: clock.forClient });
    await using session = await openSession(vault, method(mount, running.right));

    const { pem_keys } = running.writes['config'] ?? {};
    await root.write(`auth/${mount}/config`, { ...stopped.writes['config'], pem_keys });
    await skipToEvent(session, clock, '45m', 'login-failed');
    await skipToEvent(session, clock, '0s', 'renewal-failed');
    await root.write(`auth/${mount}/config`, { ...running.writes['config'] });
    await expect.poll(() => session.health().state, { timeout: 30_000 }).toBe('fresh');
  });
});

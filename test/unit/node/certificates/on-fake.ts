import { onTestFinished } from 'vitest';
import {
  type CertificateOptions,
  certificate,
  type RenewingCertificate,
} from '../../../../src/engines/pki/index.ts';
import { appRole, openSession, type Session, VaultClient } from '../../../../src/index.ts';
import type { FakeVault } from '../../../../src/testing/index.ts';
import { createFakeVault, realTime } from '../../../support/fakes.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { mountPki } from './tools.ts';

interface OnFake {
  readonly fake: FakeVault;
  /** The client's clock. The fake's follows it. */
  readonly clock: VirtualClock;
  readonly root: VaultClient;
  readonly session: Session;
  /** A certificate of one hour for localhost. */
  open(options?: Partial<CertificateOptions>): Promise<RenewingCertificate>;
}

export async function onFake(): Promise<OnFake> {
  const fake = createFakeVault({ rootToken: 'root', now: realTime });
  fake.clock.freeze();
  const clock = new VirtualClock(fake.clock.now());
  clock.onMove = () => fake.clock.advance(Math.max(0, clock.nowMs() - fake.clock.now()));
  fake.seed({
    policies: { app: 'path "+/issue/web" { capabilities = ["update"] }' },
    approle: { app: { role_id: 'app', secret_id: 'app-secret', token_policies: ['app'] } },
  });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, clock, random: () => 0.5 });
  const root = vault.withToken('root');
  await mountPki(root, 'pki');
  const session = await openSession(vault, appRole({ roleId: 'app', secretId: 'app-secret' }));
  onTestFinished(() => session.close({ revoke: false }));
  return {
    fake,
    clock,
    root,
    session,
    open: options => certificate(session, { role: 'web', request: { common_name: 'localhost' }, ...options }),
  };
}

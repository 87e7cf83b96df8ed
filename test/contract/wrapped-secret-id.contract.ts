import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { appRole, openSession } from '../../src/index.ts';
import { secretIdFile } from '../../src/node/logins/credential-file.ts';
import { wrappedSecretId } from '../../src/session/methods/index.ts';
import { sharedNode, unique } from './shared.ts';

async function service() {
  const subject = await sharedNode();
  const { root } = subject;
  const mount = unique('approle');
  await root.sys.auth.enable(mount, { type: 'approle' });
  const roles = root.auth.approle(mount);
  await roles.writeRole('app', { token_ttl: '1h' });
  const folder = mkdtempSync(join(tmpdir(), 'wrapped-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'token');
  const wrap = async () => (await roles.createWrappedSecretId('app', {}, { ttl: '5m' })).token;
  writeFileSync(file, await wrap());
  const responses: string[] = [];
  const vault = subject.connect({
    onEvent: event => event.type === 'response' && responses.push(`${event.route} ${event.status}`),
  });
  async function start() {
    const secretId = wrappedSecretId({
      wrappingToken: secretIdFile(file, { pollMs: 10 }),
      role: 'app',
      mount,
    });
    const session = await openSession(
      vault,
      appRole({ roleId: await roles.readRoleId('app'), secretId, mount }),
    );
    onTestFinished(() => session.close());
    return session;
  }
  const session = await start();
  const count = (pattern: RegExp): number => responses.filter(each => pattern.test(each)).length;
  return { root, mount, roles, file, wrap, session, start, count };
}

it('an AppRole session unwraps a new wrapping token for its next login, and stops using the old secret_id', async () => {
  const { root, mount, roles, file, wrap, session, count } = await service();
  const [secret_id_accessor] = await roles.listSecretIdAccessors('app');
  writeFileSync(file, await wrap());
  await root.write(`auth/${mount}/role/app/secret-id-accessor/destroy`, { secret_id_accessor });
  await expect.poll(() => count(/lookup 200/), { timeout: 30_000 }).toBe(2);
  await session.login();
  expect([count(/login 200/), count(/login 4/)]).toEqual([2, 0]);
});

it('an AppRole session leaves a new wrapping token for the next process, and keeps its own secret_id', async () => {
  const { file, wrap, session, start, count } = await service();
  writeFileSync(file, await wrap());
  await expect.poll(() => count(/lookup 200/), { timeout: 30_000 }).toBe(2);
  await start();
  const skipped: string[] = [];
  session.onEvent(event => event.type === 'method-skipped' && skipped.push(event.message));
  await session.login();
  expect([count(/login 200/), skipped]).toEqual([3, [expect.stringContaining('used already')]]);
});

it('an AppRole session logs in with its current secret_id while its wrapping token file is truncated', async () => {
  const { file, wrap, session, count } = await service();
  const token = await wrap();
  for (const length of [3, 20, token.length - 8]) {
    writeFileSync(file, token.slice(0, length));
    await session.login();
  }
  expect([count(/login 200/), count(/unwrap/)]).toEqual([4, 1]);
});

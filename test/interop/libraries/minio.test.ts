import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { findGoodBackup, pruneBackups, restoreSnapshot, takeBackup } from '../../../src/lifecycle/index.ts';
import { openSnapshot } from '../../../src/lifecycle/snapshot-reader/open-snapshot.ts';
import { backupBucket } from '../../../src/node/bucket/backup-bucket.ts';
import { textOf } from '../../../src/node/bucket/xml.ts';
import { signAwsRequest } from '../../../src/node/logins/sign-aws-request.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { type S3Server, startS3 } from '../../servers/start-s3.ts';
import { describeOnServer } from '../../servers/vitest/index.ts';
import { describeBucket } from '../../unit/node/bucket/bucket-suite.ts';
import { byHand, holds, partBytes, put, runningVault } from '../../unit/node/bucket/tools.ts';
import { runProgram } from './manual-reader.ts';

let server: S3Server;
beforeAll(async () => {
  server = await startS3('minio');
});
afterAll(() => server?.[Symbol.asyncDispose]());

describeBucket('a bucket of MinIO', () => server, { pageSize: 1000, checksRegion: true, hasKms: true });

/** Returns temporary keys with those statements of the manual's IAM policy. */
async function keysFor({ bucket, endpoint, region, credentials }, sids: RegExp) {
  const file = new URL('../../../examples/recipes/backup-iam-policy.json', import.meta.url);
  const policy = JSON.parse(readFileSync(file, 'utf8').replaceAll('example-backups', bucket));
  const Policy = JSON.stringify({
    ...policy,
    Statement: policy.Statement.filter(({ Sid }) => sids.test(Sid)),
  });
  const body = String(new URLSearchParams({ Action: 'AssumeRole', Version: '2011-06-15', Policy }));
  const plain = { host: new URL(endpoint).host, 'content-type': 'application/x-www-form-urlencoded' };
  const headers = signAwsRequest(
    { region, service: 'sts', headers: plain, body, nowMs: Date.now() },
    credentials,
  );
  const xml = await (await fetch(endpoint, { method: 'POST', headers, body })).text();
  return {
    accessKeyId: textOf(xml, 'AccessKeyId'),
    secretAccessKey: textOf(xml, 'SecretAccessKey'),
    sessionToken: textOf(xml, 'SessionToken'),
  };
}

it.each([false, true])('the documented S3 policy permits backups (Object Lock: %s)', async objectLock => {
  const options = { ...(await server.createBucket({ objectLock })), folder: 'prod' };
  const storeFor = async (tasks: string, more = {}) => {
    const sids = new RegExp(`^(?:${tasks})${objectLock ? '' : '$'}`);
    return backupBucket({ ...options, ...more, credentials: await keysFor(options, sids) });
  };
  const { vault } = runningVault();
  await takeBackup(vault, backupBucket(options));
  const writer = await storeFor(
    'Restore|Backup',
    objectLock && { lock: { mode: 'GOVERNANCE', forMs: 3_600_000 } },
  );
  await takeBackup(vault, writer);
  const manifest = await takeBackup(vault, writer);
  const prune = store => pruneBackups(store, { last: 1 }, { nowMs: Date.now() });
  await expect(prune(writer)).rejects.toThrow('check that these keys have s3:DeleteObject');
  expect(await prune(await storeFor('Restore|Backup|Prune'))).toHaveLength(objectLock ? 2 : 4);
  const reader = await storeFor('Restore');
  expect(await findGoodBackup(reader)).toEqual({ manifest, passedOver: [] });
  await expect(put(reader, 'a')).rejects.toThrow('check that these keys have s3:PutObject');
});

it('backupBucket names encryption.keyId in its error for a KMS key that does not exist', async () => {
  const store = backupBucket({
    ...(await server.createBucket()),
    encryption: { type: 'aws:kms', keyId: 'other' },
  });
  await expect(put(store, 'a')).rejects.toThrow('check "encryption.keyId"');
});

describeOnServer('openbao-2.7.2', 'the programs of the manual', ({ id: flavor }) => {
  it('back up to MinIO by multipart upload, and restore a deleted backup under Object Lock', async () => {
    await using cluster = await startCluster({ flavor, nodes: 1 });
    const { address } = cluster.first;
    const { rootToken: token, keys: shares } = await initAndUnseal(cluster);
    const vault = new VaultClient({ address, token });
    await vault.sys.mounts.enable('kv', { type: 'kv' });
    const secret = { filler: randomBytes(300_000).toString('hex') };
    for (let n = 0; n < 10; n++) await vault.kv1('kv').write(`app-${n}`, secret);
    await vault.write('sys/policies/acl/backup', {
      policy: 'path "sys/storage/raft/snapshot" { capabilities = ["read"] }',
    });
    await vault.write('sys/auth/approle', { type: 'approle' });
    await vault.write('auth/approle/role/backup', { role_id: 'backup', token_policies: ['backup'] });
    await vault.write('auth/approle/role/backup/custom-secret-id', { secret_id: 'for-the-test' });
    const environment = { VAULT_ADDR: address, VAULT_ROLE_ID: 'backup', VAULT_SECRET_ID: 'for-the-test' };

    const options = { ...(await server.createBucket({ objectLock: true })), partBytes };
    const file = join(cluster.folder, 'copy.snap');
    const given = { vault, environment, file, inMinio: own => backupBucket({ ...own, ...options }) };
    const run = (words, keep, ...edits) =>
      runProgram('backup', words, { given, keep, edits: [[/backupBucket\(/, 'inMinio('], ...edits] });

    const timed = await run('pruneBackups', 'store', [/Env\(\)/g, 'Env(environment)']);
    expect((await findGoodBackup(timed)).manifest.bytes).toBeGreaterThan(partBytes);
    const both = await run('bucket.put', 'bucket', [/fileSink\(name\)/, 'fileSink(file)']);
    expect(await holds(both, 'before-upgrade.snap', readFileSync(file))).toBe(true);

    const store = await run('COMPLIANCE', 'store');
    for (const name of await store.list())
      await byHand({ ...options, folder: 'prod' }, { method: 'DELETE', name });
    await vault.kv1('kv').delete('app-0');
    const source = await runProgram('backup', 'findGoodBackup', {
      given: { store },
      keep: '() => store.read(manifest.snapshot)',
    });
    await restoreSnapshot(vault, source);
    await using opened = await openSnapshot(source, { shares });
    expect((await opened.secrets('kv').get('app-0')).data).toEqual(secret);
    expect(await vault.kv1('kv').read('app-0')).toEqual(secret);
  });
});

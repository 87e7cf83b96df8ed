import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { systemClock } from '../../../../src/core/clock.ts';
import type { TransportRequest } from '../../../../src/http/transport.ts';
import { findGoodBackup, listBackups, pruneBackups, takeBackup } from '../../../../src/lifecycle/index.ts';
import { backupBucket } from '../../../../src/node/bucket/backup-bucket.ts';
import type { BackupBucketOptions } from '../../../../src/node/bucket/bucket-options.ts';
import { nodeTransport } from '../../../../src/node/transport/node-transport.ts';
import type { S3Server } from '../../../servers/start-s3.ts';
import { waitUntil } from '../../../servers/wait-until.ts';
import { failure } from '../../../support/failure.ts';
import { bytesOf, responseOf } from './s3-stand-in.ts';
import { errorResponse } from './stand-in-bucket.ts';
import { describeStore } from './store-suite.ts';
import {
  byHand,
  connectionReset,
  holds,
  keysOf,
  large,
  partBytes,
  put,
  runningVault,
  sizes,
  small,
  storeBehind,
} from './tools.ts';

/** The ways in which S3 servers differ. */
export interface S3Facts {
  readonly pageSize: number;
  readonly checksRegion: boolean;
  /** Whether it has a KMS with the key `backups`. */
  readonly hasKms: boolean;
}

type NewBucket = (objectLock?: boolean) => Promise<BackupBucketOptions>;

/** Runs the `BackupStore` suite and the bucket-specific tests. */
export function describeBucket(title: string, server: () => S3Server, facts: S3Facts): void {
  const newBucket: NewBucket = async (objectLock = false) => ({
    ...(await server().createBucket({ objectLock })),
    partBytes,
  });
  describeStore(title, async () => ({ ...(await newBucket()), folder: "vault/R&D's (ü) +1" }));
  describe(`${title}, on an unreliable network,`, () => onUnreliableNetwork(newBucket));
  describe(`${title}, with Object Lock,`, () => withLock(newBucket));
  describe(title, () => withSettings(newBucket, facts));
}

function onUnreliableNetwork(newBucket: NewBucket): void {
  const isPart = ({ path }: TransportRequest, number: number): boolean =>
    path.includes(`/a?partNumber=${number}&`);
  const publishes = ({ path, headers }: TransportRequest): boolean =>
    /\/a\b/.test(path) && 'if-none-match' in headers;

  it('retries only the upload part that was corrupted, reset or throttled', async () => {
    const attempts = { first: 0, second: 0 };
    const store = storeBehind(await newBucket(), async (request, send) => {
      if (isPart(request, 1)) attempts.first++;
      const attempt = isPart(request, 2) && ++attempts.second;
      if (attempt === 1) return await send({ ...request, body: (await bytesOf(request.body)).reverse() });
      if (attempt === 2) throw connectionReset();
      return attempt === 3 ? responseOf(errorResponse(503, 'SlowDown')) : await send(request);
    });
    await put(store, 'a', large);
    expect(attempts).toEqual({ first: 1, second: 4 });
    expect(await holds(store, 'a', large)).toBe(true);
  });

  it('stores nothing when a part is corrupted on every attempt', async () => {
    const options = await newBucket();
    const store = storeBehind(options, async (request, send) =>
      send(isPart(request, 1) ? { ...request, body: (await bytesOf(request.body)).fill(0, 0, 16) } : request),
    );
    expect(await failure(put(store, 'a', large))).toMatchObject({ errors: ['BadDigest'], attempts: 5 });
    expect([await store.list(), await keysOf(options, 'uploads')]).toEqual([[], []]);
  });

  it.each(sizes)('retries and completes a %s upload whose final response was lost', async (_, bytes) => {
    const options = await newBucket();
    let attempts = 0;
    const store = storeBehind(options, async (request, send) => {
      const response = await send(request);
      if (!publishes(request) || ++attempts > 1) return response;
      await response.text();
      throw connectionReset();
    });
    expect(await put(store, 'a', bytes)).toBe(`s3://${options.bucket}/a`);
    expect([attempts, await holds(store, 'a', bytes), await keysOf(options, 'uploads')]).toEqual([
      2,
      true,
      [],
    ]);
  });

  it('fails an upload and deletes the object if the response to every attempt to complete it is lost', async () => {
    const store = storeBehind(await newBucket(), async (request, send) => {
      const response = await send(request);
      if (!publishes(request)) return response;
      await response.text();
      throw connectionReset();
    });
    expect((await failure(put(store, 'a'))).code).toBe('NETWORK');
    expect(await store.list()).toEqual([]);
  });

  it('retries a 200 response that has an error body', async () => {
    let attempts = 0;
    const store = storeBehind(await newBucket(), async (request, send) =>
      publishes(request) && ++attempts === 1
        ? responseOf(errorResponse(200, 'InternalError'))
        : await send(request),
    );
    await put(store, 'a', large);
    expect([attempts, await store.list()]).toEqual([2, ['a']]);
  });

  it('resumes an interrupted download, unless the object was replaced', async () => {
    const options = await newBucket();
    await put(backupBucket(options), 'a');
    const store = storeBehind(options, async (request, send) => {
      const response = await send(request);
      if (!request.path.endsWith('/a') || 'range' in request.headers) return response;
      const start = (await bytesOf(response.stream())).subarray(0, 4);
      const body = new ReadableStream({
        start: to => to.enqueue(start),
        pull: to => to.error(connectionReset()),
      });
      return { ...response, stream: () => body };
    });
    expect(await holds(store, 'a', small)).toBe(true);
    const reading = store.read('a')[Symbol.asyncIterator]();
    await reading.next();
    await byHand(options, { method: 'PUT', name: 'a', body: 'something else' });
    await expect(reading.next()).rejects.toThrow('the rest of the same object');
  });
}

function withLock(newBucket: NewBucket): void {
  const lock = { mode: 'COMPLIANCE', forMs: 3_600_000 } as const;

  it.each([
    ['COMPLIANCE', large],
    ['GOVERNANCE', small],
  ] as const)('stores an object that cannot be deleted in %s mode', async (mode, bytes) => {
    const options = await newBucket(true);
    const store = backupBucket({ ...options, lock: { ...lock, mode } });
    const beforeMs = Date.now();
    await put(store, 'a', bytes);
    const { header } = await byHand(options, { method: 'HEAD', name: 'a' });
    expect(header('x-amz-object-lock-mode')).toBe(mode);
    expect(Date.parse(header('x-amz-object-lock-retain-until-date') ?? '')).toBeGreaterThanOrEqual(
      beforeMs + lock.forMs,
    );
    await expect(store.delete('a')).rejects.toThrow('is locked');
    const query = { versionId: header('x-amz-version-id') };
    await expect(
      byHand(options, { method: 'DELETE', name: 'a', query, permission: 's3:DeleteObjectVersion' }),
    ).rejects.toThrow(/: 40[03] .*Object Lock/);
    expect(await holds(store, 'a', bytes)).toBe(true);
  });

  it('findGoodBackup finds a backup under Object Lock that was deleted and overwritten, even without the "lock" option', async () => {
    const options = await newBucket(true);
    const manifest = await takeBackup(runningVault().vault, backupBucket({ ...options, lock }));
    const names = await keysOf(options, 'objects');
    for (const name of names) await byHand(options, { method: 'DELETE', name });
    expect(await keysOf(options, 'objects')).toEqual([]);
    const store = backupBucket(options);
    expect(await findGoodBackup(store)).toEqual({ manifest, passedOver: [] });
    await expect(put(store, manifest.snapshot)).rejects.toThrow('already exists');
    await put(backupBucket({ ...options, lock }), 'next');
    for (const name of names) await byHand(options, { method: 'PUT', name, body: 'rubbish' });
    expect(await findGoodBackup(store)).toEqual({ manifest, passedOver: [] });
  });

  it('reads the current version of an object that another tool wrote', async () => {
    const options = await newBucket(true);
    const store = backupBucket(options);
    const name = 'vault-20260101T000000Z.snap';
    for (const body of ['first', 'second', 'last']) await byHand(options, { method: 'PUT', name, body });
    expect(String(await bytesOf(store.read(name)))).toBe('last');
    await byHand(options, { method: 'DELETE', name });
    expect(await store.list()).toEqual([]);
    expect((await failure(bytesOf(store.read(name)))).code).toBe('NOT_FOUND');
    await expect(put(store, name)).rejects.toThrow('already exists');
  });

  it('pruneBackups deletes all versions of a backup whose Object Lock expired, and none under a lock or legal hold', async () => {
    const options = await newBucket(true);
    const { vault } = runningVault();
    const store = backupBucket({ ...options, lock });
    const expired = await takeBackup(vault, backupBucket({ ...options, lock: { ...lock, forMs: 1000 } }));
    await byHand(options, { method: 'DELETE', name: expired.snapshot });
    const held = await takeBackup(vault, backupBucket(options));
    const headers = { 'x-amz-object-lock-legal-hold': 'ON' };
    await byHand(options, {
      method: 'PUT',
      name: held.snapshot,
      headers,
      body: await bytesOf(store.read(held.snapshot)),
    });
    const kept = [held, await takeBackup(vault, store), await takeBackup(vault, store)];
    const names = [`${expired.snapshot}.json`, expired.snapshot];
    for (const name of names)
      await waitUntil('the lock has expired', async () => !(await store.isRetained?.(name)), {
        everyMs: 250,
      });
    expect(await pruneBackups(store, { last: 1 }, { nowMs: Date.now() })).toEqual(names);
    expect(await listBackups(store)).toEqual({ backups: kept.reverse(), unverified: [], broken: [] });
    const others = (await keysOf(options, 'versions')).filter(
      key => !kept.some(one => key.startsWith(one.snapshot)),
    );
    expect(others).toEqual(['_probe']);
  });

  it('rejects the "lock" option before writing if the bucket has no Object Lock', async () => {
    const options = await newBucket();
    await expect(put(backupBucket({ ...options, lock }), 'a')).rejects.toThrow(
      'the bucket has no Object Lock',
    );
    expect(await keysOf(options, 'objects')).toEqual([]);
  });
}

function withSettings(newBucket: NewBucket, { pageSize, checksRegion, hasKms }: S3Facts): void {
  it('paginates object and version listings', async () => {
    const options = {
      ...(await newBucket(true)),
      folder: 'vault',
      transport: nodeTransport(),
    };
    const names = Array.from({ length: pageSize + 2 }, (_, n) => `n${10_000 + n}`);
    for (let at = 0; at < names.length; at += 8)
      await Promise.all(
        names.slice(at, at + 8).map(name => byHand(options, { method: 'PUT', name, body: '' })),
      );
    for (const list of ['versions=', 'list-type=']) {
      let pages = 0;
      const store = storeBehind(options, async (request, send) => {
        if (request.path.includes(list)) pages++;
        const hidesLock = list === 'list-type=' && request.path.includes('object-lock');
        return hidesLock ? responseOf(errorResponse(403, 'AccessDenied')) : await send(request);
      });
      expect(await store.list()).toEqual(names);
      expect(pages).toBe(2);
    }
  });

  it('neither lists objects outside its folder nor aborts multipart uploads of other programs', async () => {
    const options = await newBucket();
    const others = [
      'a/below/vault-20200101T000000Z.snap',
      'a/vault-20200101T000000Z.snap',
      'a/video.mp4',
      'ab/vault-20200101T000000Z.snap',
    ];
    for (const name of others) await byHand(options, { method: 'POST', name, query: { uploads: '' } });
    for (const name of ['a/below/x', 'ab/x', 'x']) await byHand(options, { method: 'PUT', name, body: 'x' });
    const store = backupBucket({ ...options, folder: '/a/' });
    expect([await store.list(), await store.sweep?.(0)]).toEqual([[], []]);
    expect(await keysOf(options, 'uploads')).toEqual(others);
  });

  const encryptions = [{ type: 'AES256' }, { type: 'aws:kms', keyId: 'backups' }] as const;
  it.each(hasKms ? encryptions : [encryptions[0]])(
    'requests server-side encryption with $type',
    async encryption => {
      const options = await newBucket();
      const store = backupBucket({ ...options, encryption });
      for (const [name, bytes] of sizes) {
        await put(store, name, bytes);
        const { header } = await byHand(options, { method: 'HEAD', name });
        expect(header('x-amz-server-side-encryption')).toBe(encryption.type);
        if ('keyId' in encryption)
          expect(header('x-amz-server-side-encryption-aws-kms-key-id')).toContain('backups');
        expect(await holds(store, name, bytes)).toBe(true);
      }
    },
  );

  const clockAt = (offsetMs: number) => ({ ...systemClock, nowMs: () => Date.now() + offsetMs });
  const mistakes: [string, string, Partial<BackupBucketOptions>][] = [
    [
      'does not know this access key',
      'CREDENTIALS_REJECTED',
      { credentials: { accessKeyId: 'other', secretAccessKey: 'testsecret123' } },
    ],
    [
      'the secret key is wrong',
      'CREDENTIALS_REJECTED',
      { credentials: { accessKeyId: 'testaccess', secretAccessKey: 'testsecret124' } },
    ],
    ['has no bucket misspelt', 'NOT_FOUND', { bucket: 'misspelt' }],
    ['is 60 minutes behind', 'INVALID_REQUEST', { clock: clockAt(-3_600_000) }],
    ['is 60 minutes ahead', 'INVALID_REQUEST', { clock: clockAt(3_600_000) }],
  ];
  if (checksRegion)
    mistakes.push(['in the region us-east-1, not in eu-west-1', 'INVALID_REQUEST', { region: 'eu-west-1' }]);
  it.each(mistakes)('reports a misconfiguration as "%s"', async (words, code, mistake) => {
    const store = backupBucket({ ...(await newBucket()), ...mistake });
    for (const use of [() => put(store, 'a'), () => findGoodBackup(store), () => bytesOf(store.read('a'))]) {
      const error = await failure(use());
      expect(error).toMatchObject({ code, message: expect.stringContaining(words), attempts: 1 });
      expect(inspect(error)).not.toContain('testsecret');
    }
  });
}

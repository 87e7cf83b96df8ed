import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { inspect } from 'node:util';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { systemClock } from '../../../../src/core/clock.ts';
import { VaultError } from '../../../../src/core/errors.ts';
import { backupSchedule, findGoodBackup, takeBackup } from '../../../../src/lifecycle/index.ts';
import { backupBucket } from '../../../../src/node/bucket/backup-bucket.ts';
import { bucketAddress } from '../../../../src/node/bucket/bucket-address.ts';
import { element, textOf } from '../../../../src/node/bucket/xml.ts';
import type { AwsCredentials } from '../../../../src/node/logins/aws-credentials.ts';
import { createCertificateAuthority } from '../../../servers/certificate-authority.ts';
import { failure } from '../../../support/failure.ts';
import { startHttpStandIn } from '../../../support/logins/http-stand-in.ts';
import { bytesOf, responseOf, S3StandIn } from './s3-stand-in.ts';
import { errorResponse, standInPageSize } from './stand-in-bucket.ts';
import { begin, byHand, facts, keysOf, large, put, runningVault, small, storeBehind } from './tools.ts';

const lock = { mode: 'COMPLIANCE', forMs: 3_600_000 } as const;

/** A bucket with a clock that the test advances. */
function newBucket(objectLock = false) {
  let nowMs = Date.now();
  const options = new S3StandIn({ clock: { ...systemClock, nowMs: () => nowMs } }).createBucket({
    objectLock,
  });
  const pass = (minutes: number): void => {
    nowMs += minutes * 60_000;
  };
  return { options, pass, keys: options.credentials as AwsCredentials };
}

describe('backupBucket options', () => {
  it.each([
    ['bucket', { bucket: 's3://backups' }],
    ['bucket', { bucket: undefined }],
    ['folder', { folder: 'a/../b' }],
    ['region', { region: 'eu west' }],
    ['endpoint', { endpoint: 's3.invalid' }],
    ['endpoint', { endpoint: 'http://s3.invalid/backups' }],
    ['endpoint', { endpoint: 'http://user:hunter2@s3.invalid' }],
    ['pathStyle', { endpoint: 'http://127.0.0.1', pathStyle: false }],
    ['partBytes', { partBytes: 65_536 }],
    ['tls', { tls: {} }],
    ['allowUnconditionalWrites', { allowUnconditionalWrites: 'false' }],
    ['objectLock', { objectLock: lock }],
    ['lock', { lock: true }],
    ['lock.mode', { lock: { ...lock, mode: 'strict' } }],
    ['lock.forMs', { lock: { ...lock, forMs: 30 } }],
    ['lock.forMs', { lock: { ...lock, forMs: Date.UTC(2030) } }],
    ['encryption.kmsKeyId', { encryption: { type: 'aws:kms', kmsKeyId: 'a' } }],
    ['encryption.keyId', { encryption: { type: 'AES256', keyId: 'a' } }],
  ])('are validated, and the error points to "%s" as the invalid input (case %#)', (where, bad) => {
    expect(() => backupBucket({ ...newBucket().options, ...(bad as object) })).toThrow(
      expect.objectContaining({ where, message: expect.not.stringContaining('hunter2') }),
    );
  });

  it.each([
    ['https://abc.s3.us-east-1.amazonaws.com', {}],
    ['https://abc.s3.eusc-de-east-1.amazonaws.eu', { region: 'eusc-de-east-1' }],
    ['https://abc.s3.cn-north-1.amazonaws.com.cn', { environment: { AWS_REGION: 'cn-north-1' } }],
    ['https://s3.eu-west-1.amazonaws.com/a.b', { bucket: 'a.b', region: 'eu-west-1' }],
    ['http://s3.invalid:9000/abc', { environment: { AWS_ENDPOINT_URL_S3: 'http://s3.invalid:9000/' } }],
    ['https://abc.s3.invalid', { endpoint: 'https://s3.invalid', region: 'auto', pathStyle: false }],
  ])('determine the bucket URL %s', (expected, options) => {
    const { origin, root } = bucketAddress({ bucket: 'abc', environment: {}, ...options });
    expect(origin + root).toBe(expected);
  });
});

describe("backupBucket's check of the S3 server's features", () => {
  it.each([
    ['conditions', 'ignores If-None-Match'],
    ['conditions of uploads', 'ignores If-None-Match'],
    ['locks', 'ignores Object Lock'],
    ['encryption', 'ignores "encryption"'],
  ] as const)('rejects every write if the S3 feature "%s" is ignored: "%s"', async (ignores, words) => {
    const options = new S3StandIn({ ignores }).createBucket({ objectLock: true });
    const store = backupBucket({ ...options, lock, encryption: { type: 'AES256' } });
    for (const name of ['a', 'b'])
      expect(await failure(put(store, name))).toMatchObject({
        code: 'UNSUPPORTED_BY_SERVER',
        message: expect.stringContaining(words),
      });
    expect([await store.list(), await keysOf(options, 'uploads')]).toEqual([[], []]);
  });

  it('does not accumulate versions of its test object "_probe" over several runs with Object Lock', async () => {
    const { options, pass } = newBucket(true);
    for (const name of ['a', 'b', 'c']) {
      await put(backupBucket({ ...options, lock }), name);
      pass(45);
    }
    expect(await keysOf(options, 'versions')).toEqual(['_probe', 'a', 'b', 'c']);
  });

  it('runs again if it failed, but not after it has succeeded, and never for a read', async () => {
    let mayProbe = false;
    const store = storeBehind(newBucket().options, async (request, send) =>
      request.path.includes('_probe') && !mayProbe
        ? responseOf(errorResponse(403, 'AccessDenied'))
        : await send(request),
    );
    expect(await store.list()).toEqual([]);
    await expect(put(store, 'a')).rejects.toThrow('check that these keys have s3:PutObject');
    mayProbe = true;
    await put(store, 'a');
    mayProbe = false;
    await put(store, 'b');
  });
});

describe('the S3 credentials of backupBucket', () => {
  it('come from the AWS credential chain and are refreshed after a minute', async () => {
    const { options, pass, keys } = newBucket();
    const issued = { AccessKeyId: keys.accessKeyId, SecretAccessKey: keys.secretAccessKey, Token: 'session' };
    await using agent = await startHttpStandIn(() => [200, issued]);
    const { address } = agent;
    const store = backupBucket({
      ...options,
      credentials: undefined,
      environment: { AWS_CONTAINER_CREDENTIALS_RELATIVE_URI: '/keys' },
      containerAddress: address,
      metadataAddress: address,
      stsAddress: address,
    });
    await put(store, 'a');
    expect(agent.requests).toHaveLength(1);
    pass(1);
    expect([await store.list(), agent.requests.length]).toEqual([['a'], 2]);
  });

  it('are refreshed on ExpiredToken and never appear in an error', async () => {
    const { options, keys } = newBucket();
    const tokens = ['old-token', 'new-token'];
    const credentials = () => ({ ...keys, sessionToken: tokens.shift() ?? 'old-token' });
    const newStore = () =>
      storeBehind({ ...options, credentials }, async (request, send) =>
        request.headers['x-amz-security-token'] === 'old-token'
          ? responseOf(errorResponse(400, 'ExpiredToken', element('Message', 'old-token')))
          : await send(request),
      );
    expect(await newStore().list()).toEqual([]);
    const error = await failure(newStore().list());
    expect(error.code).toBe('CREDENTIALS_REJECTED');
    expect(inspect(error)).not.toContain('old-token');
  });
});

it.each([
  ['is the S3 API', { body: '<html>Log in</html>' }],
  [
    'returned no marker for a new page',
    { body: '<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>' },
  ],
  ['in the region eu-west-1', { status: 301, headers: { 'x-amz-bucket-region': 'eu-west-1' } }],
  ['have s3:ListBucket', errorResponse(403, 'AccessDenied')],
  ['try again later', { status: 502 }],
])('backupBucket list() hints "%s" for a failed or malformed S3 listing', async (words, response) => {
  await expect(storeBehind(newBucket().options, async () => responseOf(response)).list()).rejects.toThrow(
    words,
  );
});

// The wording is that of AWS, Cloudflare R2 and MinIO.
it.each([
  [
    'allow kms:Decrypt',
    403,
    'AccessDenied',
    'User: u is not authorized to perform: kms:Decrypt on resource: k',
  ],
  [
    'allow kms:GenerateDataKey',
    403,
    'AccessDenied',
    'is not authorized to perform: kms:GenerateDataKey on k',
  ],
  ['exists and is enabled', 400, 'KMS.DisabledException', 'k is disabled.'],
  ['try again later', 400, 'KMS.ThrottlingException', 'Rate exceeded'],
  ['archived, as in Glacier', 403, 'InvalidObjectState', ''],
  ['a bucket lock protects', 403, 'ObjectLockedByBucketPolicy', ''],
  ['Object Lock protects', 403, 'AccessDenied', 'Access Denied because object protected by object lock.'],
  ['Object Lock protects', 400, 'InvalidRequest', 'Object is WORM protected and cannot be overwritten'],
  [
    'Deny in the resource-based policy',
    403,
    'AccessDenied',
    'with an explicit deny in a resource-based policy',
  ],
  ['the VPC endpoint policy does not allow', 403, 'AccessDenied', 'because no VPC endpoint policy allows it'],
  ['these keys have s3:GetObject', 403, 'AccessDenied', 'because no identity-based policy allows it'],
  ['denied the request with AllAccessDisabled', 403, 'AllAccessDisabled', ''],
  ['rejected these keys', 401, 'Unauthorized', ''],
])('a bucket error says "%s" for %i %s, without quoting the server', async (words, status, code, message) => {
  const store = storeBehind(newBucket().options, async (request, send) =>
    request.path.endsWith('/a')
      ? responseOf(errorResponse(status, code, element('Message', `${message} hunter2`)))
      : await send(request),
  );
  const error = await failure(bytesOf(store.read('a')));
  expect(error.message).toContain(words);
  expect(inspect(error)).not.toContain('hunter2');
});

it('a backupBucket write aborts multipart uploads of other machines that have been idle for 15 minutes', async () => {
  const { options, pass } = newBucket();
  const names = Array.from({ length: standInPageSize + 1 }, (_, n) => `vault-2020010${n + 1}T000000Z.snap`);
  const [active = ''] = names;
  const markers = names.map(name => `.${name}.aaaaaaaa-1-1-bbbbbbbb.partial`);
  let uploadId: string | undefined;
  for (const name of [...names, ...markers]) {
    const response = await byHand(options, { method: 'POST', name, query: { uploads: '' } });
    uploadId ??= textOf(await response.text(), 'UploadId');
  }
  pass(14);
  await byHand(options, { method: 'PUT', name: active, query: { uploadId, partNumber: '1' }, body: 'x' });
  await put(backupBucket(options), 'a');
  expect(await keysOf(options, 'uploads')).toEqual([...markers, ...names]);
  pass(2);
  await put(backupBucket(options), 'b');
  expect(await keysOf(options, 'uploads')).toEqual([markers[0], active]);
});

describe('aborting a bucket operation', () => {
  it('with the "signal" option of backupBucket leaves no object and no unfinished multipart upload', async () => {
    const { options } = newBucket();
    const stop = new AbortController();
    const store = storeBehind({ ...options, signal: stop.signal }, async (request, send) => {
      if (request.path.includes('/a?partNumber')) stop.abort();
      return await send(request);
    });
    expect((await failure(put(store, 'a', large))).code).toBe('ABORTED');
    expect([await keysOf(options, 'objects'), await keysOf(options, 'uploads')]).toEqual([['_probe'], []]);
  });

  it.each([
    ['ABORTED', []],
    ['SNAPSHOT_NOT_TAKEN', ['a']],
  ] as const)('by discard(%s error) after committing "a" leaves %j in the bucket', async (code, left) => {
    const store = backupBucket(newBucket().options);
    const writing = await begin(store, 'a', small);
    await writing.commit(facts);
    await writing.discard(new VaultError(code, 'nobody waits any more'));
    expect(await store.list()).toEqual(left);
  });

  it('stops waiting for an unresponsive bucket', async () => {
    const { vault } = runningVault();
    let stop = new AbortController();
    const store = storeBehind(newBucket().options, () => new Promise(() => stop.abort()));
    expect((await failure(takeBackup(vault, store, { signal: stop.signal }))).code).toBe('ABORTED');
    stop = new AbortController();
    expect((await failure(findGoodBackup(store, { signal: stop.signal }))).code).toBe('ABORTED');
    stop = new AbortController();
    const schedule = backupSchedule(vault, { store, everyMs: 60_000 });
    await expect.poll(() => stop.signal.aborted, { timeout: 60_000 }).toBe(true);
    await schedule.close();
  });
});

it('backupBucket trusts a private CA only if "tls" has it, and ignores VAULT_PROXY_ADDR', async () => {
  const authority = createCertificateAuthority();
  const { certificatePem: cert, keyPem: key } = authority.issue();
  const server = createServer({ cert, key }, (_, response) => response.end(element('ListBucketResult', '')));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  await using proxy = await startHttpStandIn(() => [403, '']);
  const options = {
    ...newBucket().options,
    endpoint: `https://127.0.0.1:${(server.address() as AddressInfo).port}`,
    environment: { VAULT_PROXY_ADDR: proxy.address },
    transport: undefined,
  };
  expect(await failure(backupBucket(options).list())).toMatchObject({ code: 'NETWORK', attempts: 1 });
  expect(await backupBucket({ ...options, tls: { ca: authority.caPem } }).list()).toEqual([]);
});

it('any string round-trips through XML escaping', async () => {
  await fc.assert(
    fc.property(fc.string(), text => textOf(`<KeyCount/>${element('Key', text)}`, 'Key') === text),
  );
  expect(textOf('<Key a="b">&amp;lt;&#39;&#x22;&#99999999;</Key>', 'Key')).toBe(`&lt;'"&#99999999;`);
});

// @module-tag heavy

import { createDecipheriv, createHash, createHmac, verify } from 'node:crypto';
import { inspect } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import { Secret } from '../../src/core/secret.ts';
import {
  parseTransitValue,
  type Transit,
  type TransitKeyRequest,
  type TransitPublicKey,
  type TransitResults,
  transit,
} from '../../src/engines/transit/index.ts';
import { failure, responseError } from './errors.ts';
import { sharedNode, unique } from './shared.ts';

let engine: Transit;

beforeAll(async () => {
  const { root } = await sharedNode();
  const mount = `${unique('team')}/transit`;
  await root.sys.mounts.enable(mount, { type: 'transit' });
  engine = transit(root, mount);
  expect(await engine.keys.list()).toEqual([]);
});

const newKey = async (request?: TransitKeyRequest) => (await engine.keys.create(unique('key'), request)).name;
const values = async <Value>(results: TransitResults<unknown, Value>) =>
  (await Array.fromAsync(results)).map(({ value }) => value);
const texts = async (results: TransitResults<unknown, Uint8Array>) =>
  (await values(results)).map(bytes => Buffer.from(bytes).toString());
const material = async (name: string, type: 'encryption-key' | 'hmac-key') =>
  Buffer.from((await engine.keys.export(name, type))[1]?.reveal() ?? '', 'base64');

describe('transit', () => {
  it('round-trips strings and bytes through encrypt and decrypt unchanged', async () => {
    const key = await newKey();
    for (const text of ['', 'aGk=', '\ufeffGrüße 🔑\0\r\n'])
      expect(await engine.decryptText(key, await engine.encrypt(key, new Secret(text)))).toBe(text);
    const bytes = Uint8Array.from({ length: 300 }, (_, at) => at).subarray(7);
    const ciphertext = await engine.encrypt(key, bytes);
    expect(await engine.decrypt(key, ciphertext)).toEqual(bytes);
    expect((await failure(engine.decryptText(key, ciphertext))).message).toContain('not UTF-8');
  });

  it('creates ciphertexts that node:crypto decrypts with the same associated data', async () => {
    const key = await newKey({ exportable: true });
    const options = { associated_data: 'row 7' };
    for (const ciphertext of [
      await engine.encrypt(key, 'card', options),
      ...(await values(engine.encryptMany(key, ['card'], options))),
    ]) {
      const { bytes } = parseTransitValue(ciphertext);
      const aes = createDecipheriv(
        'aes-256-gcm',
        await material(key, 'encryption-key'),
        bytes.subarray(0, 12),
      );
      aes.setAAD(Buffer.from('row 7')).setAuthTag(bytes.subarray(-16));
      expect(`${aes.update(bytes.subarray(12, -16))}${aes.final()}`).toBe('card');
      await responseError('INVALID_REQUEST', engine.decrypt(key, ciphertext, { associated_data: 'row 8' }));
      await responseError('INVALID_REQUEST', engine.rewrap(key, ciphertext));
    }
  });

  it.each([
    ['ecdsa-p256', {}, 'der'],
    ['ecdsa-p256', { marshaling_algorithm: 'jws' }, 'ieee-p1363'],
    ['rsa-2048', { signature_algorithm: 'pkcs1v15' }, 'der'],
  ] as const)(
    'creates signatures that node:crypto verifies, with key type %s and options %j',
    async (type, more, dsaEncoding) => {
      const name = await newKey({ type });
      const { keys = {} } = await engine.keys.read(name);
      const key = (keys[1] as TransitPublicKey).public_key;
      const options = { ...more, hash_algorithm: 'sha2-384' } as const;
      const digest = createHash('sha384').update('a').digest();
      for (const signature of [
        await engine.sign(name, digest, { ...options, prehashed: true }),
        ...(await values(engine.signMany(name, ['a'], options))),
      ]) {
        expect(
          verify('sha384', Buffer.from('a'), { key, dsaEncoding }, parseTransitValue(signature).bytes),
        ).toBe(true);
        const items = ['a', 'b'].map(input => ({ input, signature }));
        expect(await Promise.all(items.map(item => engine.verify(name, item, options)))).toEqual([
          true,
          false,
        ]);
        expect(await values(engine.verifyMany(name, items, options))).toEqual([true, false]);
      }
    },
    60_000,
  );

  it('computes the same HMAC as node:crypto, and verifies it after a rotation', async () => {
    const key = await newKey({ type: 'hmac', key_size: 32, exportable: true });
    const options = { algorithm: 'sha2-512', key_version: 1 } as const;
    const hmac = `vault:v1:${createHmac('sha512', await material(key, 'hmac-key'))
      .update('a')
      .digest('base64')}`;
    await engine.keys.rotate(key);
    expect(await engine.hmac(key, 'a', options)).toBe(hmac);
    expect(await values(engine.hmacMany(key, ['a'], options))).toEqual([hmac]);
    const items = ['a', 'b'].map(input => ({ input, hmac }));
    expect(await Promise.all(items.map(item => engine.verifyHmac(key, item, options)))).toEqual([
      true,
      false,
    ]);
    expect(await values(engine.verifyHmacMany(key, items, options))).toEqual([true, false]);
  });

  it('generates data keys that decrypt recovers, and hides their plaintext from logs', async () => {
    const key = await newKey({ derived: true });
    const options = { context: 'tenant' };
    const dataKey = await engine.generateDataKey(key, options);
    expect(dataKey.plaintext).toHaveLength(32);
    expect(await engine.decrypt(key, dataKey.ciphertext, options)).toEqual(dataKey.plaintext);
    expect(inspect(dataKey) + JSON.stringify(dataKey)).not.toContain('plaintext');
    const wrapped = await engine.generateWrappedDataKey(key, { ...options, bits: 512 });
    expect(await engine.decrypt(key, wrapped, options)).toHaveLength(64);
  });
});

describe('a transit key', () => {
  it('is rotated and trimmed, and rewrapped values stay readable', async () => {
    const key = await newKey();
    const ciphertext = await engine.encrypt(key, 'a');
    expect((await engine.keys.rotate(key)).latest_version).toBe(2);
    expect(await values(engine.encryptMany(key, ['a'], { key_version: 1 }))).toEqual([
      expect.stringMatching(/^vault:v1:/),
    ]);
    const fresh = [
      await engine.rewrap(key, ciphertext),
      ...(await values(engine.rewrapMany(key, [{ ciphertext, key_version: 1 }]))),
    ];
    expect(fresh.map(value => parseTransitValue(value).keyVersion)).toEqual([2, 2]);
    await engine.keys.configure(key, { min_decryption_version: 2, min_encryption_version: 2 });
    await engine.keys.trim(key, 2);
    expect((await engine.keys.read(key)).min_available_version).toBe(2);
    await responseError('INVALID_REQUEST', engine.decrypt(key, ciphertext));
    expect(await texts(engine.decryptMany(key, fresh))).toEqual(['a', 'a']);
  });

  it('names the settings that a backup or an export lacks, and can be given them later', async () => {
    const key = await newKey();
    const both = /"exportable" and "allow_plaintext_backup".*cannot be undone/;
    expect((await failure(engine.keys.backup(key))).message).toMatch(both);
    expect((await failure(engine.keys.export(key, 'encryption-key'))).message).toMatch(/"exportable" with/);
    await engine.keys.configure(key, { exportable: true });
    expect((await failure(engine.keys.backup(key))).message).toMatch(both);
    await engine.keys.configure(key, { allow_plaintext_backup: true });
    await engine.keys.backup(key);
    expect((await failure(engine.keys.backup(`${key}-missing`))).message).not.toContain('exportable');
  });

  it('is deleted only with deletion_allowed, and is restored from a backup', async () => {
    const key = await newKey({ exportable: true, allow_plaintext_backup: true });
    const ciphertext = await engine.encrypt(key, 'a');
    const backup = await engine.keys.backup(key);
    expect((await failure(engine.keys.restore(key, backup))).message).toContain('already exists');
    await engine.keys.restore(key, backup, { force: true });
    await responseError('INVALID_REQUEST', engine.keys.delete(key));
    await engine.keys.configure(key, { deletion_allowed: true });
    await engine.keys.delete(key);
    await responseError('NOT_FOUND', engine.keys.read(key));
    await engine.keys.restore(key, `${backup.reveal()}\r\n`);
    expect(await engine.keys.list()).toContain(key);
    expect(await engine.decryptText(key, ciphertext)).toBe('a');
  });

  it('can be created again with the same settings, but not with different ones', async () => {
    const key = await newKey();
    expect((await engine.keys.create(key, { derived: false })).latest_version).toBe(1);
    expect((await failure(engine.keys.create(key, { derived: true }))).message).toContain(
      'exists with derived false',
    );
  });
});

describe('transit batches', () => {
  it('keep the order and the context of each item when the items are split over several requests', async () => {
    const key = await newKey({ derived: true });
    const rows = Array.from({ length: 400 }, (_, id) => ({
      plaintext: 'x'.repeat(id),
      context: `tenant ${id % 3}`,
      associated_data: `${id}`,
    }));
    const sealed = await Array.fromAsync(engine.encryptMany(key, rows));
    const stored = sealed.map(({ item, value }) => ({ ...item, ciphertext: value }));
    expect(await texts(engine.decryptMany(key, stored))).toEqual(rows.map(row => row.plaintext));
  }, 60_000);

  it.each(['decryptMany', 'rewrapMany'] as const)(
    '%s throws with the index of a bad item, or passes it to onError and continues',
    async method => {
      const key = await newKey({ derived: true });
      const good = { ciphertext: await engine.encrypt(key, 'a', { context: 'a' }), context: 'a' };
      const bad = [
        { ...good, context: 'b' },
        'canary-never-encrypted',
        { ...good, ciphertext: 'vault:v1:AAAA' },
        { ...good, ciphertext: 'vault:v9:!' },
        good.ciphertext,
      ];
      const items = [good, ...bad, good];
      const run: (...args: Parameters<Transit['decryptMany']>) => TransitResults<unknown, unknown> =
        engine[method].bind(engine);
      expect((await failure(Array.fromAsync(run(key, items)))).message).toContain(
        'items[1]: cipher: message authentication failed',
      );
      const failed: unknown[] = [];
      const done = await Array.fromAsync(run(key, items, { onError: (_, item) => failed.push(item) }));
      expect([done.map(({ item }) => item), failed]).toEqual([[good, good], bad]);
    },
  );

  it('throw if the transit key does not exist, even if onError is given', async () => {
    const results = engine.decryptMany('missing', ['vault:v1:AAAA'], { onError() {} });
    expect((await responseError('INVALID_REQUEST', Array.fromAsync(results))).message).toContain(
      'key not found',
    );
  });
});

describe('only the bad item goes to onError when the server fails the entire batch', () => {
  it('if that item is a damaged ciphertext of an RSA key', async () => {
    const key = await newKey({ type: 'rsa-2048' });
    const good = await values(engine.encryptMany(key, ['a', 'b', 'c']));
    const items = [...good.slice(0, 2), 'vault:v1:YWJj', ...good.slice(2)];
    const failed: string[] = [];
    const again = await values(
      engine.rewrapMany(key, items, { onError: error => failed.push(error.message) }),
    );
    expect(await texts(engine.decryptMany(key, again))).toEqual(['a', 'b', 'c']);
    expect(failed).toEqual([expect.stringContaining('items[2]: failed to RSA decrypt')]);
  });

  it('if that item lacks the context that a derived key requires', async () => {
    const key = await newKey({ derived: true });
    const items = ['a', undefined, '', 'b'].map(context => ({ plaintext: 'x', context }));
    const failed: unknown[] = [];
    const results = await Array.fromAsync(
      engine.encryptMany(key, items, { onError: (_, item) => failed.push(item) }),
    );
    expect(results.map(({ item }) => item.context)).toEqual(['a', 'b']);
    expect(failed).toEqual(items.slice(1, 3));
  });
});

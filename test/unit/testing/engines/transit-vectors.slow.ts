import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/wire/flavor.ts';
import { TestServer } from './test-server.ts';

// Made on real servers; the `provenance` member of each file says which and when.

interface Case {
  readonly do: 'encrypt' | 'sign' | 'hmac';
  readonly input: Readonly<Record<string, unknown>>;
  readonly ciphertext?: string;
  readonly signature?: string;
  readonly publicKey?: string;
  readonly hmac?: string;
}

interface VectorKey {
  readonly name: string;
  readonly type: string;
  readonly key: Readonly<Record<string, unknown>>;
  readonly exported: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly backup: string;
  readonly cases: readonly Case[];
}

function readKeys(flavor: FakeFlavor): readonly VectorKey[] {
  const text = readFileSync(new URL(`./vectors/transit/${flavor}.json`, import.meta.url), 'utf8');
  return (JSON.parse(text) as { readonly keys: readonly VectorKey[] }).keys;
}

/** A fake with a server's key in it, out of that server's own backup. */
function fakeWithKey(
  flavor: FakeFlavor,
  key: VectorKey,
): (path: string, body?: unknown) => Record<string, unknown> {
  const server = new TestServer(flavor);
  const send = (method: string, path: string, body?: unknown) =>
    server.request(method, path, { token: server.rootToken, body });
  expect(send('POST', 'sys/mounts/transit', { type: 'transit' })).toEqual([204, '']);
  expect(send('POST', 'transit/restore', { backup: key.backup })).toEqual([204, '']);
  return (path, body) => {
    const [status, response] = send(body === undefined ? 'GET' : 'POST', `transit/${path}`, body);
    expect(response).toHaveProperty('data');
    expect(status).toBe(200);
    return (response as { readonly data: Record<string, unknown> }).data;
  };
}

const verified = ({ input }: Case) => ({ ...input });

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

describe.each(flavors)('a transit key from a real %s, restored on the fake', flavor => {
  const keys = readKeys(flavor);

  it('has a test vector for each key type that the server supports', () => {
    const types = new Set(keys.map(key => key.type));
    expect(types.size).toBe(flavor === 'vault-1.21' ? 10 : 11);
    expect(keys.reduce((sum, key) => sum + key.cases.length, 0)).toBeGreaterThan(150);
  });

  it.each(keys)('$name is read and exported as on the server, to the byte', key => {
    const transit = fakeWithKey(flavor, key);
    const { restore_info: restored, ...shown } = transit(`keys/${key.name}`);
    expect(restored).toMatchObject({ version: shown['latest_version'] });
    // the fake's clock has milliseconds
    const inMs = (value: unknown) =>
      JSON.parse(
        JSON.stringify(value)
          .replace(/(\.\d{3})\d+Z/g, '$1Z')
          .replace(/0+Z"/g, 'Z"'),
      ) as unknown;
    expect(inMs(shown)).toEqual(inMs(key.key));
    for (const [type, versions] of Object.entries(key.exported)) {
      expect(transit(`export/${type}/${key.name}`)['keys']).toEqual(versions);
    }
  });

  const ciphers = keys.filter(key => key.cases.some(each => each.do === 'encrypt'));
  it.each(ciphers)("$name decrypts the server's ciphertexts", key => {
    const transit = fakeWithKey(flavor, key);
    for (const each of key.cases.filter(one => one.do === 'encrypt')) {
      const { plaintext, ...rest } = each.input;
      const decrypted = transit(`decrypt/${key.name}`, { ...rest, ciphertext: each.ciphertext });
      expect(decrypted).toEqual({ plaintext });
    }
  });

  const convergent = keys.filter(key => key.key['convergent_encryption'] === true);
  it.each(convergent)('$name encrypts to the same bytes as the server', key => {
    const transit = fakeWithKey(flavor, key);
    for (const each of key.cases.filter(one => one.do === 'encrypt')) {
      expect(transit(`encrypt/${key.name}`, each.input)['ciphertext']).toBe(each.ciphertext);
    }
  });

  const signers = keys.filter(key => key.cases.some(each => each.do === 'sign'));
  it.each(signers)("$name accepts the server's signatures and no others", key => {
    const transit = fakeWithKey(flavor, key);
    for (const each of key.cases.filter(one => one.do === 'sign')) {
      const { signature } = each;
      expect(transit(`verify/${key.name}`, { ...verified(each), signature })).toEqual({ valid: true });
      const other = { ...verified(each), input: 'b3RoZXI=', signature };
      expect(transit(`verify/${key.name}`, other)).toEqual({ valid: false });
    }
  });

  it.each(signers)('$name creates signatures that the fake itself verifies', key => {
    const transit = fakeWithKey(flavor, key);
    const sameBytes = (each: Case) =>
      key.type === 'ed25519' || each.input['signature_algorithm'] === 'pkcs1v15';
    for (const each of key.cases.filter(one => one.do === 'sign')) {
      const created = transit(`sign/${key.name}`, each.input);
      const { signature } = created;
      expect(created['public_key']).toBe(each.publicKey);
      if (sameBytes(each)) expect(signature).toBe(each.signature);
      expect(transit(`verify/${key.name}`, { ...verified(each), signature })).toEqual({ valid: true });
    }
  });

  it.each(keys)('$name creates the same HMACs as the server', key => {
    const transit = fakeWithKey(flavor, key);
    const hmacs = key.cases.filter(one => one.do === 'hmac');
    expect(hmacs.length).toBeGreaterThan(0);
    for (const each of hmacs) {
      expect(transit(`hmac/${key.name}`, each.input)).toEqual({ hmac: each.hmac });
    }
  });
});

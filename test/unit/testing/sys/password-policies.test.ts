// @module-tag heavy

import { describe, expect, it } from 'vitest';
import { createFakeVault, type FakeVault } from '../../../../src/testing/index.ts';
import { send } from '../send.ts';

const path = 'sys/policies/password/p';

async function written(policy: string, seed = 'passwords'): Promise<FakeVault> {
  const vault = createFakeVault({ seed, rootToken: 'root' });
  expect((await send(vault, `POST ${path}`, { policy })).status).toBe(204);
  return vault;
}

async function passwords(vault: FakeVault, count: number): Promise<string[]> {
  const created: string[] = [];
  for (let index = 0; index < count; index++) {
    const { body } = await send(vault, `GET ${path}/generate`);
    created.push(body.data?.['password'] as string);
  }
  return created;
}

describe('a generated password', () => {
  const policy = `length = 12
    rule "charset" { charset = "abcdefgh" min-chars = 3 }
    rule "charset" { charset = "0123" min-chars = 4 }
    rule "charset" { charset = "é-" }`;

  it('has the length and characters that its policy requires', async () => {
    for (const password of await passwords(await written(policy), 200)) {
      expect(password).toMatch(/^[a-h0-3é-]{12}$/);
      expect(password.replace(/[^a-h]/g, '').length).toBeGreaterThanOrEqual(3);
      expect(password.replace(/[^0-3]/g, '').length).toBeGreaterThanOrEqual(4);
    }
  });

  it('uses every allowed character', async () => {
    const used = new Set((await passwords(await written(policy), 200)).join(''));
    expect([...used].sort().join('')).toBe([...'-0123abcdefghé'].join(''));
  });

  it('is the same for the same seed, and differs for another seed', async () => {
    const one = await passwords(await written(policy), 3);
    expect(await passwords(await written(policy), 3)).toEqual(one);
    expect(await passwords(await written(policy, 'other'), 3)).not.toEqual(one);
    expect(new Set(one).size).toBe(3);
  });

  it('fails with 500 if no random candidate satisfies the policy', async () => {
    const vault = await written(
      'length = 100\nrule "charset" { charset = "a" min-chars = 100 }\nrule "charset" { charset = "bcdefgh" }',
    );
    expect(await send(vault, `GET ${path}/generate`)).toMatchObject({
      status: 500,
      body: {
        errors: [
          '1 error occurred:\n\t* failed to generate password from policy: timed out generating string\n\n',
        ],
      },
    });
  });
});

describe('a password policy', () => {
  it('accepts a charset that looks like a template', async () => {
    const [password = ''] = await passwords(
      await written(`length = 100\nrule "charset" { charset = "$\{x}" }`),
      1,
    );
    expect([...new Set(password)].sort().join('')).toBe('$x{}');
  });

  it('with an empty charset makes the server drop the connection, and is not stored', async () => {
    const vault = createFakeVault({ seed: 1, rootToken: 'root' });
    const policy = 'length = 20\nrule "charset" { charset = "" }\nrule "charset" { charset = "abc" }';
    await expect(send(vault, `POST ${path}`, { policy })).rejects.toMatchObject({
      cause: { code: 'ECONNRESET' },
    });
    expect((await send(vault, `GET ${path}`)).status).toBe(404);
  });

  it('makes the fake throw UNSUPPORTED_BY_FAKE if a real server would parse it nondeterministically', async () => {
    const vault = createFakeVault({ rootToken: 'root' });
    for (const policy of [
      'length = 20\nrule { charset { charset = "a" } other {} }',
      'Length = 20\nLENGTH = 30\nrule "charset" { charset = "a" }',
    ]) {
      await expect(send(vault, `POST ${path}`, { policy })).rejects.toMatchObject({
        code: 'UNSUPPORTED_BY_FAKE',
      });
    }
  });

  // Recorded from OpenBao 2.7.2 and Vault 1.21.0.
  it.each([
    ['length = 12\nLength "a" {}', 'At -: root.Length[0]: map must have string keys'],
    ['rule = [{}]\nrule "charset" {}', 'root.rule[0]: cannot decode into interface: *ast.ObjectItem'],
    ['rule = [[97]]\nrule "charset" "x" {}', 'root.rule[0]: cannot decode into interface: *ast.ObjectItem'],
  ])('that mixes HCL attribute and block syntax for a key gets 400: %j', async (policy, text) => {
    for (const flavor of ['openbao-2.7', 'openbao-2.6', 'vault-1.21'] as const) {
      const vault = createFakeVault({ flavor, rootToken: 'root' });
      expect(await send(vault, `POST ${path}`, { policy })).toMatchObject({
        status: 400,
        body: { errors: [`1 error occurred:\n\t* invalid password policy: unable to decode: ${text}\n\n`] },
      });
    }
  });

  it('is removed by a reset', async () => {
    const vault = await written('length = 20\nrule "charset" { charset = "abc" }');
    vault.reset();
    expect((await send(vault, `GET ${path}`)).status).toBe(404);
  });
});

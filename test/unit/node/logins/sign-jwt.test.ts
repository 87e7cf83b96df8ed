import { createPrivateKey } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { jwsSignature } from '../../../../src/node/logins/sign-jwt.ts';

// PS256 is salted at random, so no vector can be reproduced: cloud-logins.test.ts verifies it with Web Crypto.
it('jwsSignature reproduces the RS256 example of RFC 7515 byte for byte', () => {
  const { key, signed, signature } = JSON.parse(
    readFileSync(new URL('rfc-7515.json', import.meta.url), 'utf8'),
  );
  expect(jwsSignature(createPrivateKey({ key, format: 'jwk' }), 'RS256', signed)).toBe(signature);
});

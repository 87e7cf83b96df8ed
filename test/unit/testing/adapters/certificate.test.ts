import crypto, { createPrivateKey, KeyObject, X509Certificate } from 'node:crypto';
import { syncBuiltinESMExports } from 'node:module';
import { expect, it, onTestFinished, vi } from 'vitest';
import { generateCertificate } from '../../../../src/testing/adapters/certificate.ts';

it('signs a certificate for the returned key with the key of the CA', () => {
  const { caPem, certPem, keyPem } = generateCertificate(['localhost']);
  const [ca, leaf] = [new X509Certificate(caPem), new X509Certificate(certPem)];
  expect([ca.verify(ca.publicKey), leaf.verify(ca.publicKey)]).toEqual([true, true]);
  expect([ca, leaf].map(each => each.checkPrivateKey(createPrivateKey(keyPem)))).toEqual([false, true]);
});

// The deadlock itself takes thousands of certificates to provoke.
it('takes no KeyObject from generateKeyPairSync, because reading its details can deadlock Node', () => {
  const generate = vi.spyOn(crypto, 'generateKeyPairSync');
  syncBuiltinESMExports();
  onTestFinished(() => {
    generate.mockRestore();
    syncBuiltinESMExports();
  });
  generateCertificate(['localhost']);
  const keys = generate.mock.results.flatMap(({ value }) => Object.values(value));
  expect(keys.map(key => key instanceof KeyObject)).toEqual([false, false, false, false]);
});

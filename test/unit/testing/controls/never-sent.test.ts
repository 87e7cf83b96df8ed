// @module-tag heavy

import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { createFakeVault } from '../../../../src/testing/index.ts';

const secret = 'fish & chips/ä+"🐟"?>>>~';
const encode = (text: string, as: BufferEncoding) => Buffer.from(text).toString(as);
const form = (value: string) => `${new URLSearchParams({ value })}`;
const asciiJson = (text: string) =>
  JSON.stringify(text).replace(
    /[^ -%'-~]/g,
    unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );

const encodings: Record<string, (text: string) => string> = {
  'percent-encoding': encodeURIComponent,
  'percent-encoding that keeps a plus sign': encodeURI,
  'lower-case percent-encoding': text => encode(text, 'hex').replace(/../g, '%$&'),
  'percent-encoding beside a malformed escape': text => `100%&${encodeURIComponent(text)}`,
  'a form': form,
  'JSON with Unicode escapes': asciiJson,
  'JSON with escaped slashes': text => asciiJson(text).replaceAll('/', '\\/'),
  'JSON in JSON': text => JSON.stringify(asciiJson(text)),
  hex: text => encode(text, 'hex'),
  'upper-case hex after an odd digit': text => `A${encode(text, 'hex').toUpperCase()}`,
  'base64 in lines in JSON': text => JSON.stringify(encode(text, 'base64').replace(/.{8}/g, '$&\r\n')),
  'base64 in a form': text => form(encode(text, 'base64')),
  'a form in base64 in hex': text => encode(encode(form(text), 'base64'), 'hex'),
  'the claims of a JWT': text => `e30.${encode(asciiJson(text), 'base64url')}.c2ln`,
};
for (const as of ['base64', 'base64url'] as const) {
  for (const before of ['', 'a', 'ab'])
    encodings[`${as} at byte ${before.length}`] = text => encode(`${before}${text}z`, as);
  for (const before of ['a', 'ab', 'abc'])
    encodings[`${as} at character ${before.length}`] = text => before + encode(text, as);
}

const places: Record<string, (text: string) => [string, RequestInit]> = {
  path: text => [`/${encodeURIComponent(text)}/more`, {}],
  query: text => [`?a=${text}&b=1`, {}],
  'header x-note': text => ['', { headers: { 'x-note': text } }],
  body: text => ['', { method: 'POST', body: text }],
};

async function logOf(target: string, init: RequestInit = {}) {
  const fake = createFakeVault();
  await fake.fetch(`/v1/cubbyhole/leak${target}`, init);
  return fake.requests;
}

describe('assertNeverSent', () => {
  it.each(Object.entries(encodings))('finds a secret encoded as %s in a request', async (_name, encoded) => {
    for (const [place, request] of Object.entries(places)) {
      const requests = await logOf(...request(encoded(secret)));
      expect(() => requests.assertNeverSent(secret)).toThrow(`in the ${place}`);
      requests.assertNeverSent(secret.replace('chips', 'chipz'));
    }
  });

  it('finds a key share that is known in hex and sent in base64, and the reverse', async () => {
    const share = Buffer.from(Array.from({ length: 33 }, (_, index) => 255 - 7 * index));
    for (const [known, sent] of [
      ['hex', 'base64'],
      ['base64', 'hex'],
    ] as const) {
      const requests = await logOf('', { method: 'PUT', body: `{"key":"${share.toString(sent)}"}` });
      expect(() => requests.assertNeverSent(share.toString(known))).toThrow('in the body');
    }
  });

  it.each(['latin1', 'utf8'] as const)('finds a secret that a header encodes as %s', async charset => {
    const bytes = Buffer.from('me:Käsebrot', charset);
    for (const authorization of [bytes.toString('latin1'), `Basic ${bytes.toString('base64')}`]) {
      const requests = await logOf('', { headers: { authorization } });
      expect(() => requests.assertNeverSent('Käsebrot')).toThrow('in the header authorization');
    }
  });

  it('finds a secret in the name of a header, and does not show it', async () => {
    const requests = await logOf('', { headers: { 'hvs.Token': 'hvs.Token' } });
    expect(() => requests.assertNeverSent('hvs.Token')).toThrow(/leak on node1, in the name of a header$/);
  });

  it.each(['\n', '\r', '\r\n'])('finds a secret after FormData turns %j into CRLF', async end => {
    const body = new FormData();
    body.set('key', `first line${end}second line${end}`);
    const requests = await logOf('', { method: 'POST', body });
    expect(() => requests.assertNeverSent(`first line${end}second line${end}`)).toThrow('in the body');
    requests.assertNeverSent(`first line${end}third line${end}`);
  });

  it('searches a body of several megabytes', { timeout: 60_000 }, async () => {
    const body = encode(`${'\0ÿ'.repeat(2_000_000)}${secret}`, 'base64');
    const requests = await logOf('', { method: 'POST', body });
    expect(() => requests.assertNeverSent(secret)).toThrow('in the body');
    requests.assertNeverSent('another secret');
  });

  it('searches 9 MB without a stack overflow under --no-regexp-optimization', { timeout: 60_000 }, () => {
    // Without its optimizations, which a busy process may switch off, the engine needs stack for each repetition.
    const script = `
      import { secretFinder } from '${new URL('../../../../src/testing/controls/find-secret.ts', import.meta.url)}';
      console.log(secretFinder('a secret')(btoa('z'.repeat(9e6) + 'a secret')));`;
    const flags = ['--no-regexp-optimization', '--import=tsx', '--input-type=module', '--eval', script];
    expect(execFileSync(process.execPath, flags, { encoding: 'utf8' })).toContain('true');
  });

  it('throws instead of passing if the secret is not a string, or if keepNothing() has disabled the log', async () => {
    const requests = await logOf('', { method: 'POST', body: secret });
    expect(() => requests.assertNeverSent({ secret } as never)).toThrow('must be a string, not this object');
    requests.keepNothing();
    expect(() => requests.assertNeverSent(secret)).toThrow('keepNothing');
  });
});

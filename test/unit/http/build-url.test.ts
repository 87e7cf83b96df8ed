import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { InvalidInputError } from '../../../src/core/errors.ts';
import { buildPath, parseAddress } from '../../../src/http/request/build-url.ts';
import { parseRoute } from '../../../src/http/request/route.ts';

const oneSegment = parseRoute('GET /auth/token/roles/{role}');
const segments = parseRoute('GET /{+kv2}/data/{+path}');
const role = (value: unknown): string => buildPath(oneSegment, { role: value }, undefined);
const path = (value: unknown): string => buildPath(segments, { kv2: 'secret', path: value }, undefined);

describe('buildPath', () => {
  test('prefixes /v1 and encodes the parameters', () => {
    expect(role('ci')).toBe('/v1/auth/token/roles/ci');
    expect(path('app/db')).toBe('/v1/secret/data/app/db');
    expect(path('a b/ü/100%/x?y#z')).toBe('/v1/secret/data/a%20b/%C3%BC/100%25/x%3Fy%23z');
    expect(path('.hidden/v1.2/...')).toBe('/v1/secret/data/.hidden/v1.2/...');
    expect(path('%2e%2e/x')).toBe('/v1/secret/data/%252e%252e/x');
    expect(path('a\\b')).toBe('/v1/secret/data/a%5Cb');
  });

  test('accepts a mount with a trailing slash and a path with a leading slash', () => {
    expect(buildPath(segments, { kv2: 'secret/', path: '/app' }, undefined)).toBe('/v1/secret/data/app');
  });

  test.each([
    ['..', 'has a "." or ".." segment'],
    ['.', 'has a "." or ".." segment'],
    ['a/../b', 'has a "." or ".." segment'],
    ['a/.', 'has a "." or ".." segment'],
    ['../sys/seal', 'has a "." or ".." segment'],
    ['a//b', 'has an empty segment'],
    ['//', 'must not be empty'],
    ['///', 'has an empty segment'],
    ['', 'must not be empty'],
    ['/', 'must not be empty'],
    ['a\r\nX-Vault-Token: b', 'has a control character at position 2'],
    ['a\0', 'has a control character at position 2'],
    ['a\u007f', 'has a control character at position 2'],
    ['\ud800', 'is not well-formed Unicode'],
  ])('rejects %j as a path parameter', (value, problem) => {
    expect(() => path(value)).toThrow(InvalidInputError);
    expect(() => path(value)).toThrow(`path: ${problem}`);
  });

  test.each([
    ['zero-width space', 'ap\u200bp', 'U+200B) at position 3'],
    ['zero-width space after an emoji', '\u{1f511}\u200b', 'U+200B) at position 2'],
    ['soft hyphen', 'pass\u00adword', 'U+00AD) at position 5'],
    ['byte order mark', '\ufeffapp', 'U+FEFF) at position 1'],
    ['word joiner', 'team/a\u2060', 'U+2060) at position 2 of segment 2'],
    ['right-to-left override', 'a\u202eb', 'U+202E) at position 2'],
    ['right-to-left mark', 'שלום\u200f', 'U+200F) at position 5'],
    ['next line', 'a\u0085b', 'U+0085) at position 2'],
    ['line separator', 'a\u2028b', 'U+2028) at position 2'],
    ['no-break space at the end', 'app\u00a0', 'U+00A0) at position 4'],
    ['ideographic space at the start', 'a/\u3000b', 'U+3000) at position 1 of segment 2'],
    ['joiner in a Latin word', 'a\u200db', 'U+200D) at position 2'],
    ['non-joiner behind a digit', '7\u200c', 'U+200C) at position 2'],
    ['joiner at the start', '\u200d字', 'U+200D) at position 1'],
    ['variation selector behind a letter', 'app\ufe0f', 'U+FE0F) at position 4'],
    ['no-break space inside', 'clé\u00a0:prod', 'U+00A0) at position 4'],
    ['non-joiner in a Persian word', 'می\u200cخواهم', 'U+200C) at position 3'],
    ['joiner in an emoji', '👩🏽\u200d💻', 'U+200D) at position 3'],
    ['wide space inside', '鍵\u3000本番', 'U+3000) at position 2'],
    ['Hangul filler', 'a\u3164', 'U+3164) at position 2'],
    ['tag without a flag', 'a\u{e0061}', 'U+E0061) at position 2'],
  ])('rejects a name with a %s', (_what, value, where) => {
    expect(() => path(value)).toThrow(`path: has an invisible character (${where}; type the name again`);
    if (!value.includes('/')) expect(() => role(value)).toThrow('role: has an invisible character');
  });

  test.each([
    ['German', 'Schlüssel/Straße'],
    ['Czech, decomposed', 'klíč'.normalize('NFD')],
    ['Russian', 'ключ'],
    ['Greek', 'κλειδί'],
    ['Hebrew', 'מַפְתֵּחַ'],
    ['Arabic', 'مفتاح'],
    ['Thai', 'กุญแจ'],
    ['Khmer', 'កូនសោ'],
    ['Tamil', 'சாவி'],
    ['Mongolian, with a selector', 'ᠠ\u180b'],
    ['Japanese, with a selector', '葛\u{e0100}城'],
    ['Hindi', 'कुंजी'],
    ['Sinhala', 'යතුර'],
    ['Malayalam', 'കീ'],
    ['Persian', 'کلید'],
    ['Korean', '열쇠'],
    ['Chinese', '密钥'],
    ['emoji with selectors and tones', '👩🏽/❤\ufe0f/1\ufe0f\u20e3'],
    ['spaces', ' a b '],
  ])('accepts names in %s', (_what, value) => {
    expect(decodeURIComponent(path(value))).toBe(`/v1/secret/data/${value}`);
  });

  test.each([undefined, null, 5, true, {}, ['a'], Symbol('a')].map(value => [value]))(
    'rejects the non-string parameter %s',
    value => {
      expect(() => path(value)).toThrow('path: must be a string');
      expect(() => role(value)).toThrow('role: must be a string');
    },
  );

  test('rejects a slash, ".." or an empty value in a single-segment parameter', () => {
    for (const value of ['a/b', '/a', 'a/', '/'])
      expect(() => role(value)).toThrow('role: must not contain a slash');
    expect(() => role('..')).toThrow(InvalidInputError);
    expect(() => role('')).toThrow('role: must not be empty');
  });

  test('rejects a missing parameter', () => {
    expect(() => buildPath(oneSegment, undefined, undefined)).toThrow('role: must be a string');
  });

  test('returns only paths that URL parsing leaves unchanged', { tags: 'heavy' }, async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 30 }), value => {
        let built: string;
        try {
          built = path(value);
        } catch (error) {
          expect(error).toBeInstanceOf(InvalidInputError);
          return;
        }
        const url = new URL(built, 'http://127.0.0.1');
        expect(url.pathname + url.search + url.hash).toBe(built);
        expect(built).toMatch(/^\/v1\/secret\/data\/[!-~]+$/);
        const given = value.replace(/^\/|\/$/g, '');
        expect(decodeURIComponent(built.slice('/v1/secret/data/'.length))).toBe(given);
      }),
      { numRuns: 1000 },
    );
  });
});

describe('the query string of buildPath', () => {
  const query = (value: object): string => buildPath(parseRoute('GET /sys/health'), undefined, value);

  test('is encoded, has one key per array item, and omits undefined values', () => {
    expect(query({})).toBe('/v1/sys/health');
    expect(query({ standbyok: true, a: undefined, b: 'x y&z', c: [1, 2] })).toBe(
      '/v1/sys/health?standbyok=true&b=x%20y%26z&c=1&c=2',
    );
  });

  test('starts with list=true for a LIST', () => {
    const list = parseRoute('LIST /sys/policies/acl');
    expect(list.method).toBe('GET');
    expect(buildPath(list, undefined, undefined)).toBe('/v1/sys/policies/acl?list=true');
    expect(buildPath(list, undefined, { limit: 5 })).toBe('/v1/sys/policies/acl?list=true&limit=5');
  });

  test.each([null, {}, Symbol('x'), () => 1])('rejects %s as a value', value => {
    expect(() => query({ a: value })).toThrow('a: must be a string, a number or a boolean');
  });

  test('rejects a lone surrogate', () => {
    expect(() => query({ a: '\ud800' })).toThrow('a: is not well-formed Unicode');
  });
});

describe('parseAddress', () => {
  test.each([
    ['https://vault.example:8200', 'https://vault.example:8200'],
    ['https://Vault.Example:443/', 'https://vault.example'],
    ['http://127.0.0.1:8200', 'http://127.0.0.1:8200'],
    ['http://[::1]:8200', 'http://[::1]:8200'],
    ['unix:///run/bao.sock', 'unix:///run/bao.sock'],
  ])('normalizes %s to %s', (address, origin) => {
    expect(parseAddress(address)).toBe(origin);
  });

  test.each([
    [undefined, 'must be a URL such as https://vault.example:8200'],
    ['', 'must be a URL such as https://vault.example:8200'],
    [5, 'must be a URL such as https://vault.example:8200'],
    ['vault.example:8200', 'is not a URL; write it with its scheme'],
    ['https:vault.example', 'is not a URL; write it with its scheme'],
    ['https:\\\\vault.example', 'is not a URL; write it with its scheme'],
    ['https://vault\r\n.example', 'contains a carriage return'],
    [' https://vault.example', 'begins or ends with white space'],
    ['"https://vault.example"', 'is in quotes; remove them'],
    ['https://', 'is not a URL; check its host and port'],
    ['https://vault.example:82OO', 'is not a URL; check its host and port'],
    ['ftp://vault.example', 'must start with https://, http:// or unix:///'],
    ['https://root:hvs.CANARY@vault.example', 'must not contain a user name or password'],
    ['https://hvs.CANARY@vault.example', 'must not contain a user name or password'],
    ['https://vault.example/v1', 'must not contain a query, a fragment or /v1, which is added'],
    ['https://vault.example/?a', 'must not contain a query, a fragment or /v1'],
    ['https://vault.example/#a', 'must not contain a query, a fragment or /v1'],
    ['unix://run/bao.sock', 'must have the form unix:///absolute/path'],
    ['unix:///run/bao\n.sock', 'contains a line break'],
  ])('rejects %j without echoing credentials', (address, problem) => {
    expect(() => parseAddress(address, 'nodes[1]')).toThrow(`nodes[1]: ${problem}`);
    expect(() => parseAddress(address)).not.toThrow(/CANARY/);
  });
});

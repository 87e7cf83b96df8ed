import { expect, test } from 'vitest';
import { InvalidInputError } from '../../../src/core/errors.ts';
import { parseRoute } from '../../../src/http/request/route.ts';

test('parseRoute extracts the method and parameters, and caches the result', () => {
  const parsed = parseRoute('POST /auth/{+approle}/role/{role}/secret-id');
  expect(parsed).toMatchObject({ method: 'POST', flag: undefined });
  expect(parsed.parts.filter(part => part.name !== undefined)).toEqual([
    { name: 'approle', many: true },
    { name: 'role', many: false },
  ]);
  expect(parseRoute('POST /auth/{+approle}/role/{role}/secret-id')).toBe(parsed);
});

test('a route may begin with /v1, as curl examples do', () => {
  expect(parseRoute('GET /v1/secret/data/{+path}').parts).toEqual(
    parseRoute('GET /secret/data/{+path}').parts,
  );
  expect(parseRoute('GET /v1/v1/app').parts).toEqual([{ text: '/v1/app' }]); // a mount of that name
  expect(parseRoute('GET /v1x/app').parts).toEqual([{ text: '/v1x/app' }]);
});

test('LIST and SCAN are sent as GET', () => {
  expect(parseRoute('LIST /x')).toMatchObject({ method: 'GET', flag: 'list=true' });
  expect(parseRoute('SCAN /x')).toMatchObject({ method: 'GET', flag: 'scan=true' });
});

test.each([
  '',
  'GET',
  'GET ',
  '/sys/init',
  'get /sys/init',
  'TRACE /sys/init',
  'GET sys/init',
  'GET /',
  'GET //sys',
  'GET /sys/',
  'GET /secret/../sys/seal',
  'GET /secret/./x',
  'GET /secret/..',
  'GET /sys/init?x=1',
  'GET /sys/init#x',
  'GET /sys /init',
  'GET /sys/init\r\nX-Vault-Token: a',
  'GET /sys/%2e%2e/x',
  'GET /sys/{}',
  'GET /sys/{a/b}',
  'GET /sys/ü',
])('parseRoute rejects %j without echoing it', route => {
  expect(() => parseRoute(route)).toThrow(InvalidInputError);
  expect(() => parseRoute(route)).toThrow(/^route: must be a method and a path such as/);
});

test.each([undefined, null, 5, {}])('parseRoute rejects the non-string %s', route => {
  expect(() => parseRoute(route as never)).toThrow('route: must be a string');
});

test('the cache of parseRoute is bounded', () => {
  const first = parseRoute('GET /many/0');
  for (let at = 1; at < 10_000; at++) parseRoute(`GET /many/${at}`);
  expect(parseRoute('GET /many/0')).toBe(first);
  expect(parseRoute('GET /many/9999')).not.toBe(parseRoute('GET /many/9999'));
});

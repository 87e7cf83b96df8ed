import { expect, test } from 'vitest';
import { defaultTransport } from '../../../src/http/platform.ts';
import { defaultTransport as onNode } from '../../../src/node/platform.ts';

test('elsewhere there is fetch only, which knows no TLS settings', () => {
  expect(defaultTransport()).toBeUndefined();
  expect(() => defaultTransport({})).toThrow('tls: is supported only on Node');
});

test('on Node clients share connections unless they have settings of their own', () => {
  expect(onNode()).toBe(onNode());
  expect(onNode({})).not.toBe(onNode());
  expect(onNode({})).not.toBe(onNode({}));
});

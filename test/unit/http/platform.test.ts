import { expect, test } from 'vitest';
import { defaultTransport } from '../../../src/http/platform.ts';
import { defaultTransport as onNode } from '../../../src/node/platform.ts';

test('outside Node there is no default transport, and TLS options are rejected', () => {
  expect(defaultTransport()).toBeUndefined();
  expect(() => defaultTransport({})).toThrow('tls: is supported only on Node');
});

test('on Node, clients share a transport unless they have their own TLS options', () => {
  expect(onNode()).toBe(onNode());
  expect(onNode({})).not.toBe(onNode());
  expect(onNode({})).not.toBe(onNode({}));
});

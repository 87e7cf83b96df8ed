import { describe, expect, it } from 'vitest';
import type { Difference } from './compare.ts';
import { type KnownDivergence, knownDivergence } from './register.ts';

const entry: KnownDivergence = {
  id: 'WORDS',
  reason: 'a test',
  steps: ['folder/file *'],
  paths: ['help', 'openapi.paths.*', 'status', 'header content-length'],
};
const covered = (difference: Omit<Difference, 'fake' | 'real'> & Partial<Difference>): boolean =>
  knownDivergence([entry], 'folder/file', 1, 'vault-1.21', { fake: 'a', real: 'b', ...difference }) === entry;

describe('an entry in the register of known divergences', () => {
  it('allows fake and server to differ in a value at a listed path, where a trailing * matches a prefix', () => {
    expect(covered({ kind: 'value', path: 'help' })).toBe(true);
    expect(covered({ kind: 'value', path: 'openapi.paths./a.get.operationId' })).toBe(true);
    expect(covered({ kind: 'header', path: 'header content-length' })).toBe(true);
    expect(covered({ kind: 'value', path: 'help.more' })).toBe(false);
    expect(covered({ kind: 'value', path: 'openapi.info.title' })).toBe(false);
  });

  it('never allows fake and server to differ in status or key order, or by a missing key or header', () => {
    expect(covered({ kind: 'status', path: 'status' })).toBe(false);
    expect(covered({ kind: 'shape', path: 'help', fake: '(absent)' })).toBe(false);
    expect(covered({ kind: 'shape', path: 'openapi.paths./a.get' })).toBe(false);
    expect(covered({ kind: 'order', path: 'openapi.paths.*' })).toBe(false);
    expect(covered({ kind: 'header', path: 'header content-length', real: '(none)' })).toBe(false);
  });
});

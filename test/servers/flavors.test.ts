import { expect, it } from 'vitest';
import { flavorIds, selectedFlavors } from './flavors.ts';

it('selectedFlavors defaults to the newest OpenBao', () => {
  expect(selectedFlavors('')).toEqual(['openbao-2.7.2']);
});

it('selectedFlavors returns every CI server for "all"', () => {
  expect(selectedFlavors('all')).toEqual(flavorIds);
});

it('selectedFlavors returns the servers of a comma-separated list', () => {
  expect(selectedFlavors('vault-1.21.0, openbao-2.6.2')).toEqual(['vault-1.21.0', 'openbao-2.6.2']);
});

it('selectedFlavors rejects an unknown server and lists the known ones', () => {
  expect(() => selectedFlavors('openbao-9')).toThrow(
    "no server is called 'openbao-9'; there are: openbao-2.7.2, openbao-2.7.1, ",
  );
});

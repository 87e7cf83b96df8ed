import { expect, it } from 'vitest';
import { flavorIds, selectedFlavors } from './flavors.ts';

it('runs on the newest OpenBao when nothing else is asked for', () => {
  expect(selectedFlavors('')).toEqual(['openbao-2.7.2']);
});

it('runs on every server when all are asked for', () => {
  expect(selectedFlavors('all')).toEqual(flavorIds);
});

it('runs on the servers that are named', () => {
  expect(selectedFlavors('vault-1.21.0, openbao-2.6.2')).toEqual(['vault-1.21.0', 'openbao-2.6.2']);
});

it('refuses a server that it does not know and names those it does', () => {
  expect(() => selectedFlavors('openbao-9')).toThrow(
    "no server is called 'openbao-9'; there are: openbao-2.7.2, openbao-2.7.1, ",
  );
});

import { casesOf, engineSettings } from '../known-settings.ts';
import type { SettingsCase, Tolerated } from '../settings-case.ts';

export const cases: readonly SettingsCase[] = casesOf(engineSettings);

export const tolerated: readonly Tolerated[] = [
  {
    reason: 'The server signs an SSH extension with an empty name, which no client sends.',
    matches: ({ kind, change }) => kind === 'rejects' && JSON.stringify(change['extensions']) === '{"":""}',
  },
  {
    reason: 'Most servers have no use_pss for a CSR, so they ignore a value that is no boolean.',
    matches: ({ kind, path, fake }) =>
      kind === 'rejects' && path === 'pki/intermediate/generate/internal' && fake.includes('use_pss'),
  },
  {
    reason:
      'Vault 2 finds an entity by its external_id. The fake does not store that, and updates the entity with the name.',
    matches: ({ path, change, real }) =>
      path === 'identity/entity' && 'external_id' in change && real.includes('is already in use'),
  },
];

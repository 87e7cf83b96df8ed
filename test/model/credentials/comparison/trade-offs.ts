import type { TradeOff } from './compare.ts';

/** What may be worse than in the last release. Each release starts this list anew. */
export const tradeOffs: readonly TradeOff[] = [
  {
    reason: 'A service that used to fail now gets its credentials, which takes requests.',
    costs: ['tokenUses', 'issued', 'rotations'],
    applies: ({ history: { login }, before, after }) =>
      (login === 'per-job' || login === 'single-use') && after.failedCalls < before.failedCalls,
  },
  {
    reason:
      "Once the creator's token has ended, ready() makes a static role's overdue routine read with its job's token.",
    costs: ['tokenUses'],
    applies: ({ history: { login, handle } }) => login === 'per-job' && handle === 'static',
  },
  {
    reason:
      'With rotate_on_read, reads no longer rotate. So a manual rotation is missed, and a scheduled one can fall into an outage.',
    costs: ['failedCalls', 'deadMs'],
    applies: ({ history: { handle, incidents } }) =>
      handle === 'rotate-on-read' &&
      incidents.some(({ type }) => type === 'manual rotation' || type === 'Vault outage'),
  },
  {
    reason: 'The renewal that probes the directory minutes before the expiry fails if that is still down.',
    costs: ['failedBinds'],
    applies: ({ history, before, after }) =>
      history.tokenTtl >= 3600 && after.failedBinds <= before.failedBinds + 1,
  },
];

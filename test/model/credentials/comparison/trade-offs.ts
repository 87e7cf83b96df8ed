import type { TradeOff } from './compare.ts';

/** What may be worse than in the last release. Each release starts this list anew. */
export const tradeOffs: readonly TradeOff[] = [
  {
    reason: 'A handle that used to fail with its first job now gets credentials, which takes requests.',
    costs: ['tokenUses', 'issued', 'rotations'],
    applies: ({ history, before, after }) =>
      history.login === 'per-job' && after.failedCalls < before.failedCalls,
  },
  {
    reason: 'A session that used to end at a clock step now goes on using its token.',
    costs: ['tokenUses', 'issued', 'rotations'],
    applies: ({ history: { login, incidents } }) =>
      login === 'single-use' && incidents.some(({ type }) => type === 'clock step forward'),
  },
  {
    reason:
      "Once the creator's token has ended, ready() makes a static role's overdue routine read with its job's token.",
    costs: ['tokenUses'],
    applies: ({ history: { login, handle } }) => login === 'per-job' && handle === 'static',
  },
  {
    reason:
      'Without routine reads, a role with rotate_on_read reaches its scheduled rotation, and a manual one or a revoked token is noticed later.',
    costs: ['failedCalls', 'deadMs', 'tokenMarginMs'],
    applies: ({ history, before, after }) =>
      history.handle === 'rotate-on-read' && after.rotations <= before.rotations,
  },
  {
    reason: 'The renewal that probes the directory minutes before the expiry fails if that is still down.',
    costs: ['failedBinds'],
    applies: ({ history, before, after }) =>
      history.tokenTtl >= 3600 && after.failedBinds <= before.failedBinds + 1,
  },
];

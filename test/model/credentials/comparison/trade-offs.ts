import type { TradeOff } from './compare.ts';

/** What may be worse than in the last release. Each release starts this list anew. */
export const tradeOffs: readonly TradeOff[] = [];

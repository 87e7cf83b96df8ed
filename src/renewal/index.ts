/** Decides when to renew, replace or drop tokens and leases. It has no timers and sends no requests. */
export type { LoginReason } from './state.ts';

import type { WireOutcome, WireResponse } from '../wire/message.ts';
import type { Buggify } from './buggify.ts';
import type { Random } from './seeded-random.ts';

/** The effect of a fault on a request: it replaces, delays or modifies the server's response. */
export interface Strike {
  readonly instead: WireOutcome | undefined;
  readonly delayMs: number;
  /** Returns the outcome that the client sees after the fault. */
  change(outcome: WireOutcome): WireOutcome;
}

/** When a connection is reset: before the request is served, after it was served, or after some bytes of the body. */
export type ResetPhase = 'before' | 'after-commit' | { readonly midBody: number };

export type Effect =
  | { readonly kind: 'respond'; readonly response: WireResponse }
  | { readonly kind: 'delay'; readonly ms: number; readonly jitterMs: number }
  | { readonly kind: 'reset'; readonly phase: ResetPhase }
  | { readonly kind: 'hang' }
  | { readonly kind: 'corrupt'; readonly change: (body: Uint8Array) => Uint8Array };

export const noStrike: Strike = { instead: undefined, delayMs: 0, change: outcome => outcome };

export function strikeOf(effect: Effect, random: Random): Strike {
  switch (effect.kind) {
    case 'respond':
      return { ...noStrike, instead: { kind: 'response', response: effect.response } };
    case 'hang':
      return { ...noStrike, instead: { kind: 'wait' } };
    case 'delay': {
      const jitterMs = effect.jitterMs > 0 ? random.int(Math.ceil(effect.jitterMs)) : 0;
      return { ...noStrike, delayMs: effect.ms + jitterMs };
    }
    case 'corrupt':
      return { ...noStrike, change: outcome => corrupted(outcome, effect.change) };
    case 'reset':
      return resetting(effect.phase);
  }
}

/** What `buggify` does to a request. */
export function strikeByChance(buggify: Buggify): Strike {
  if (buggify.fires('reset-before')) return resetting('before', buggify.words);
  const delayMs = buggify.fires('slow-answer') ? buggify.delayMs() : 0;
  if (buggify.fires('answer-lost')) return { ...resetting('after-commit', buggify.words), delayMs };
  if (!buggify.fires('body-cut')) return { ...noStrike, delayMs };
  return {
    ...noStrike,
    delayMs,
    change(outcome) {
      if (outcome.kind !== 'response' || outcome.response.body.length === 0) return outcome;
      const midBody = buggify.cutAt(outcome.response.body.length);
      return cutBody(outcome, midBody, buggify.words);
    },
  };
}

function resetting(phase: ResetPhase, chance?: string): Strike {
  const cut: WireOutcome = { kind: 'cut', code: 'ECONNRESET', chance };
  if (phase === 'before') return { ...noStrike, instead: cut };
  if (phase === 'after-commit')
    return { ...noStrike, change: outcome => (outcome.kind === 'response' ? cut : outcome) };
  return { ...noStrike, change: outcome => cutBody(outcome, phase.midBody, chance) };
}

function cutBody(outcome: WireOutcome, bytes: number, chance: string | undefined): WireOutcome {
  if (outcome.kind !== 'response') return outcome;
  return { kind: 'cut', code: 'ECONNRESET', chance, partial: { response: outcome.response, bytes } };
}

function corrupted(outcome: WireOutcome, change: (body: Uint8Array) => Uint8Array): WireOutcome {
  if (outcome.kind !== 'response') return outcome;
  return { ...outcome, response: { ...outcome.response, body: change(outcome.response.body.slice()) } };
}

import { stringifyJson } from '../../core/json.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import type { WireResponse } from '../wire/message.ts';
import {
  aFunction,
  aStep,
  checkArgument,
  checkKeys,
  either,
  oneOf,
  type Rule,
  wholeNumber,
} from './check-argument.ts';
import { type ClockStep, stepMs } from './fake-clock.ts';
import type { Fault } from './fault.ts';
import type { Effect, ResetPhase } from './fault-effect.ts';

/** The faults that can be injected into matching requests. */
export interface FaultKinds {
  /**
   * Returns this response instead of the server's. The server never sees the request. From status 400 on, the default
   * body is a server's `{ errors: […] }`. Pass `''` for the empty response of a gateway.
   */
  respond(status: number, body?: unknown, headers?: Readonly<Record<string, string>>): Fault;
  /**
   * Processes the request immediately, but delays the response by `by`, plus a random amount of up to
   * `jitter`.
   */
  delay(by: ClockStep, jitter?: ClockStep): Fault;
  /**
   * Resets the connection before the request is processed, after it was processed, or in the middle of the
   * response body.
   */
  reset(phase: ResetPhase): Fault;
  /** Never responds. The server does not see the request. */
  hang(): Fault;
  /** Modifies the bytes of the response body. */
  corrupt(change: (body: Uint8Array) => Uint8Array): Fault;
}

/** Checks the arguments of a fault, and sets it. */
export function faultKinds(set: (effect: Effect) => Fault): FaultKinds {
  return {
    respond(status, body, headers = {}) {
      rejectExtra('faults.respond', arguments[3]);
      checkArgument('faults.respond status', status, finalStatus);
      checkArgument('faults.respond body', body, writable);
      checkArgument('faults.respond headers', headers, headerFields);
      return set({ kind: 'respond', response: responseOf(status, body, headers) });
    },
    delay(by, jitter = 0) {
      rejectExtra('faults.delay', arguments[2]);
      checkArgument('faults.delay by', by, aStep);
      checkArgument('faults.delay jitter', jitter, aStep);
      return set({ kind: 'delay', ms: stepMs(by), jitterMs: stepMs(jitter) });
    },
    reset(phase) {
      rejectExtra('faults.reset', arguments[1]);
      checkArgument('faults.reset', phase, aResetPhase);
      if (typeof phase === 'object') checkKeys('faults.reset', 'faults.reset', phase, ['midBody']);
      return set({ kind: 'reset', phase });
    },
    hang: () => set({ kind: 'hang' }),
    corrupt(change) {
      rejectExtra('faults.corrupt', arguments[1]);
      checkArgument('faults.corrupt', change, aFunction);
      return set({ kind: 'corrupt', change });
    },
  };
}

/** A 1xx status is not a final response, so the client would keep waiting. */
const finalStatus = wholeNumber(200, 599);

const aResetPhase: Rule = either(oneOf('before', 'after-commit'), {
  must: '{ midBody: a number of bytes }',
  accepts: value => wholeNumber(0).accepts(Object(value).midBody),
});

const writable: Rule = {
  must: 'a string, bytes, or a value that JSON can represent',
  accepts(value) {
    if (value === undefined || value instanceof Uint8Array) return true;
    try {
      return JSON.stringify(value) !== undefined;
    } catch {
      return false;
    }
  },
};

const headerFields: Rule = {
  must: 'an object of header names and strings without line breaks',
  accepts(value) {
    try {
      return new Headers(value as Record<string, string>) instanceof Headers && typeof value === 'object';
    } catch {
      return false;
    }
  },
};

/**
 * A server's 404 has no message. 502 to 504 have none here either, so that a client treats them as an outage and
 * retries, which it would not do for "Vault is sealed".
 */
const defaultErrors: Readonly<Record<number, string>> = {
  400: 'invalid request',
  403: '1 error occurred:\n\t* permission denied\n\n',
  405: '1 error occurred:\n\t* unsupported operation\n\n',
  412: 'required index state not present',
  413: 'http: request body too large',
  429: 'rate limit quota exceeded',
  500: 'internal error',
};

function defaultBody(status: number): unknown {
  return status < 400 ? '' : { errors: [defaultErrors[status] ?? []].flat() };
}

function responseOf(status: number, given: unknown, headers: Readonly<Record<string, string>>): WireResponse {
  const body = given === undefined ? defaultBody(status) : given;
  const isBytes = body instanceof Uint8Array;
  const isJson = !isBytes && typeof body !== 'string';
  const text = isJson ? `${stringifyJson(body)}\n` : typeof body === 'string' ? body : '';
  return {
    status,
    headers: [
      ['Cache-Control', 'no-store'],
      ...((isJson || given === undefined) && !new Headers(headers).has('Content-Type')
        ? [['Content-Type', 'application/json'] as const]
        : []),
      ...Object.entries(headers),
    ],
    body: isBytes ? body : new TextEncoder().encode(text),
  };
}

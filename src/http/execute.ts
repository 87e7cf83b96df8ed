import { isBackground, keepProcessAliveBriefly } from '../core/background.ts';
import { isVaultError } from '../core/errors.ts';
import { sleep } from '../core/wait.ts';
import { type Context, emit } from './context.ts';
import { describeRequest } from './errors/describe-request.ts';
import type { ResponseError } from './errors/error-from-response.ts';
import type { Call, Reply } from './request/call.ts';
import { type PreparedRequest, prepare, type Sender } from './request/prepare.ts';
import type { Attempt } from './retry/attempt.ts';
import {
  mayAbandonAttempt,
  nextStep,
  type PastAttempt,
  type RetryPolicy,
  type Step,
} from './retry/next-step.ts';
import { findLostResponse, reportedError } from './retry/outcome.ts';
import type { Target } from './routing/target.ts';
import { sendAttempt } from './send-attempt.ts';

const lookupsAndRenewals =
  /^\/v1\/(?:(?:auth\/token|sys\/(?:leases|wrapping))\/(?:lookup|renew)|sys\/capabilities)/;
const transitOperations = /^POST \/\{\+transit\}\/(?:encrypt|decrypt|rewrap|sign|verify|hmac)\//;

/**
 * Makes attempts until one succeeds or `nextStep` gives up. `nextStep` makes every decision, and this
 * function does the I/O.
 */
export async function execute(context: Context, call: Call, sender: Sender): Promise<Reply> {
  const { options } = context;
  const request = prepare(call, sender, options);
  const { authority, route } = request;
  const { signal } = call;
  const history: PastAttempt[] = [];
  const decide = (attempt: Attempt): Step => {
    const atMs = options.clock.monotonicMs();
    const step = nextStep(history, attempt, retryPolicy(context, request), atMs);
    history.push({ ...attempt, step: step.do, atMs });
    return step;
  };
  const isOnlyAttempt = request.repeat === 'never' || options.retry.attempts === 1;
  const mayAbandon = (): boolean =>
    overwritesNothing(request) && mayAbandonAttempt(history, retryPolicy(context, request));

  let token: string | undefined;
  const release = (): void => {
    if (token !== undefined) authority?.settled?.(token);
    token = undefined;
  };
  // Status probes are left out, because they follow each other for as long as a node is silent.
  const letExit = isBackground(signal) && !request.isPinned ? keepProcessAliveBriefly() : undefined;
  try {
    let redirect: Target | undefined;
    for (let count = 0; ; ) {
      // A redirect belongs to the attempt that led to it, and takes no other use of the token.
      if (redirect === undefined) {
        count++;
        const current = authority?.current(signal);
        token = typeof current === 'object' ? await current : current;
      }
      const sentToken = token;
      const next = { request, token, count, history, isOnlyAttempt, redirect, mayAbandon };
      const outcome = await sendAttempt(context, next);
      if (!('applied' in outcome)) return outcome;
      ({ redirect } = outcome);
      if (redirect === undefined) release();

      const isReauthenticated = history.some(past => past.step === 'reauthenticate');
      let step = decide(outcome);
      if (step.do === 'reauthenticate') {
        const denial = outcome.error as ResponseError;
        if (sentToken === undefined || !(await authority?.refused?.(sentToken, denial, signal)))
          step = decide(outcome);
      }
      if (step.do === 'reauthenticate' || step.do === 'resend') continue;
      if (outcome.cause === 'denied' && step.do === 'throw' && sentToken !== undefined && isReauthenticated) {
        const error = authority?.refusedAgain?.(sentToken, step.error as ResponseError);
        if (error !== undefined) step = { ...step, error };
      }
      if (step.do === 'fail-over' || step.do === 'back-off') {
        const { delayMs } = step;
        emit(options, { type: 'retry', route, attempt: count, delayMs, code: outcome.error.code });
        if (step.do === 'back-off' && outcome.cause === 'unreachable') call.onUnreachable?.(outcome.error);
        if (delayMs > 0) await sleep(options.clock, delayMs, { signal, where: describeRequest(call) });
      }
      const body = step.verify ? await findLostResponse(call, history) : undefined;
      if (body !== undefined) return recoveredReply(request, body);
      if (step.do === 'throw') {
        context.router.gaveUp(outcome);
        throw step.error;
      }
    }
  } catch (error) {
    throw isVaultError(error) ? reportedError(error, history, request) : error;
  } finally {
    letExit?.();
    release();
  }
}

/** This is evaluated for each decision, because a response during the request shows that the addresses are right. */
function retryPolicy({ options, router }: Context, request: PreparedRequest): RetryPolicy {
  const { call, origins, repeat } = request;
  const { retry, random } = options;
  return {
    retry,
    repeat,
    canVerify: call.findLost !== undefined,
    hasCas: call.hasCas === true,
    nodes: origins.length,
    mayBeBalancer: router.mayBeBalancer(request),
    outlastsOutages: !request.isPinned && (router.hasResponded || retry.beforeContact === true),
    backsOff: call.retryWaits !== false,
    random,
  };
}

function recoveredReply({ origins }: PreparedRequest, body: unknown): Reply {
  return { status: 200, body, stream: undefined, node: origins[0] as string, header: () => undefined };
}

/**
 * Returns whether a request is harmless if it is processed late, as by a node that resumes after a freeze. Being
 * idempotent is not enough, because a late write would undo a newer one.
 */
function overwritesNothing({ writes, path, route }: PreparedRequest): boolean {
  return !writes || lookupsAndRenewals.test(path) || transitOperations.test(route);
}

import type { FakeNode } from '../cluster/world.ts';
import { namespaceTarget } from '../server/namespace-target.ts';
import {
  isExempt,
  pathOfRule,
  type QuotaRule,
  quotaConfig,
  quotaRules,
  ruleFor,
} from '../server/quota-rules.ts';
import { readRequest } from '../server/read-request.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';
import { errorsReply } from '../wire/reply.ts';
import { ErrorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { parseGoBool } from '../wire/weak-decode.ts';
import { auditExchange } from './audit-exchange.ts';
import { LogicalExchange } from './logical-exchange.ts';

export interface RateVerdict {
  /** The response to send if the request exceeds the limit. */
  readonly rejection: WireResponse | undefined;
  /** Headers about the limit, if the configuration turns them on. */
  readonly headers: readonly (readonly [name: string, value: string])[];
}

const unlimited: RateVerdict = { rejection: undefined, headers: [] };

/** Counts a request against the rate limit of its path. Each node counts on its own, and only the active one has faults. */
export function countRequest(node: FakeNode, wire: WireRequest, path: string): RateVerdict {
  const { core, world } = node;
  const faults = node.isActive ? world.faults.rateLimits : [];
  if (core.store.version(rulesBucket) === 0 && faults.length === 0) return unlimited;
  const rules = quotaRules(core.store, core.mounts);
  if (rules.length === 0 && faults.length === 0) return unlimited;
  const target = core.namespaces.any ? namespaceTarget(core, wire, path) : undefined;
  if (target && target.namespace.path !== '') {
    if (!node.isActive) return unlimited;
    throw new UnsupportedByFake('rate limits of requests in a namespace');
  }
  const config = quotaConfig(core.store);
  const requestPath = isListing(wire) && !path.endsWith('/') ? `${path}/` : path;
  if (isExempt(config, requestPath)) return unlimited;
  const verdict =
    overFault(node, faults, wire.remoteAddress) ??
    overRule(node, rules, { requestPath, address: wire.remoteAddress });
  if (verdict === undefined) return unlimited;
  const { allowed, headers } = verdict;
  const shown = config.responseHeaders ? headers : [];
  if (allowed) return { rejection: undefined, headers: shown };
  const text = `request path ${JSON.stringify(requestPath)}: rate limit quota exceeded`;
  if (config.auditLogging && core.audit.on) auditRejection(node, wire, path, text);
  return { rejection: errorsReply(429, text), headers: shown };
}

/** The request is rejected before its token and its mount are looked up, so its only line has neither. */
function auditRejection(node: FakeNode, wire: WireRequest, path: string, text: string): void {
  const { core } = node;
  try {
    const input = { ...readRequest(wire, path, false, core.facts), clientToken: '' };
    const exchange = new LogicalExchange({ node, core, wire }, input, {
      mount: undefined,
      hit: { kind: 'no-path' },
    });
    auditExchange(exchange, 'request', { rejection: new ErrorResponse(429, text) });
  } catch (error) {
    // The response is 429 also if the body is malformed or no device works.
    if (!(error instanceof ErrorResponse)) throw error;
  }
}

const rulesBucket = 'sys/quotas/';

interface Taken {
  readonly allowed: boolean;
  readonly headers: RateVerdict['headers'];
}

function overRule(
  node: FakeNode,
  rules: readonly QuotaRule[],
  { requestPath, address }: { readonly requestPath: string; readonly address: string },
): Taken | undefined {
  const rule = ruleFor(rules, node.core.mounts.matching(requestPath), requestPath);
  return rule && take(node, rule, address);
}

/** A limit that was set as a fault works like a quota for all paths. */
function overFault(
  node: FakeNode,
  faults: FakeNode['world']['faults']['rateLimits'],
  address: string,
): Taken | undefined {
  for (const fault of faults) {
    const taken = take(node, { ...everything, uid: `fault ${fault.id}`, rate: fault.perSecond }, address);
    if (!taken.allowed && fault.strikes()) return taken;
  }
  return undefined;
}

const everything: Omit<QuotaRule, 'uid' | 'rate'> = {
  name: '',
  interval: 1,
  blockInterval: 0,
  inheritable: true,
  mountUuid: '',
  mountPath: '',
  suffix: '',
};

/** Counts requests in fixed windows. The first window starts with the first request from an address. */
function take(node: FakeNode, rule: QuotaRule, address: string): Taken {
  const { state, world } = node;
  const nowMs = world.clock.now();
  const seconds = (ms: number): string => String(Math.ceil(ms / 1000) - (world.facts.openbao ? 1 : 0));
  // The counter of a limit restarts when its mount is moved.
  const key = `${rule.uid} ${pathOfRule(rule, node.core.mounts)} ${address}`;
  const known = state.rateWindows[key];
  const blockMs = rule.blockInterval * 1000;
  if (known?.blockedMs !== undefined && nowMs - known.blockedMs < blockMs) {
    return { allowed: false, headers: [['Retry-After', seconds(known.blockedMs + blockMs - nowMs)]] };
  }
  const max = Math.ceil(rule.rate);
  const lengthMs = rule.interval * 1000;
  const startMs = known?.startMs ?? nowMs;
  const tick = Math.floor((nowMs - startMs) / lengthMs);
  const left = known !== undefined && known.tick === tick ? known.left : max;
  const allowed = left > 0;
  const blocks = !allowed && blockMs > 0;
  state.rateWindows[key] = {
    startMs,
    tick,
    left: Math.max(0, left - 1),
    ...(blocks && { blockedMs: nowMs }),
  };
  const reset = seconds(startMs + (tick + 1) * lengthMs - nowMs);
  return {
    allowed,
    headers: [
      ...(allowed ? [] : [['Retry-After', blocks ? seconds(blockMs) : reset] as const]),
      ['X-Ratelimit-Limit', String(max)],
      ['X-Ratelimit-Remaining', String(Math.max(0, left - 1))],
      ['X-Ratelimit-Reset', reset],
    ],
  };
}

function isListing({ method, target }: WireRequest): boolean {
  if (method === 'LIST' || method === 'SCAN') return true;
  const mark = target.indexOf('?');
  if (method !== 'GET' || mark === -1) return false;
  const query = new URLSearchParams(target.slice(mark + 1));
  return ['list', 'scan'].some(name => parseGoBool(query.get(name) ?? '') === true);
}

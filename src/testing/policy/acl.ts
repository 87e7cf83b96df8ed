import {
  hasLowerPriority,
  matches,
  type PathPattern,
  type Wildcards,
  wildcardsOf,
} from '../../hcl/path-pattern.ts';
import { type FakeFlavor, vaultFlavors } from '../wire/flavor.ts';
import type { JsonObject } from '../wire/json.ts';
import { anyNames } from '../wire/null-prototype.ts';
import { firstRule, type ListLimits, mergeRule, type Rule, type Verdict } from './acl-rule.ts';
import type { AclRequest, Operation } from './decision.ts';
import { denialReason } from './denial-reason.ts';
import type { Capability, Permissions } from './policy.ts';
import { shownRule } from './rule-json.ts';

/** One block of one policy, with its templates filled in. */
export interface AclBlock {
  readonly policy: string;
  readonly pattern: PathPattern;
  readonly permissions: Permissions;
}

interface SegmentRule extends Wildcards {
  readonly rule: Rule;
}

const neededFor: Readonly<Partial<Record<Operation, Capability>>> = {
  create: 'create',
  read: 'read',
  update: 'update',
  delete: 'delete',
  list: 'list',
  scan: 'scan',
  patch: 'patch',
};

const noMatch: Verdict = {
  allowed: false,
  root: false,
  sudo: false,
  granting: [],
  reason: 'no policy has a matching path',
};

const helpVerdict: Verdict = { ...noMatch, allowed: true, reason: 'help is open to every token' };

const headVerdict: Verdict = { ...noMatch, reason: 'HEAD is open to root tokens only' };

/** The order in which the servers list capabilities. */
const shownOrder: readonly Capability[] = [
  'create',
  'delete',
  'list',
  'patch',
  'read',
  'recover',
  'scan',
  'subscribe',
  'sudo',
  'update',
];

/** The compiled policies of one token: finds the pattern for a path and what it allows. */
export class CompiledAcl {
  readonly #flavor: FakeFlavor;
  readonly #exact = new Map<string, Rule>();
  readonly #prefixes: { readonly prefix: string; readonly rule: Rule }[] = [];
  readonly #segments: SegmentRule[] = [];

  constructor(blocks: readonly AclBlock[], flavor: FakeFlavor) {
    this.#flavor = flavor;
    const byPattern = new Map<string, Rule>();
    for (const { policy, pattern, permissions } of blocks) {
      const known = byPattern.get(pattern.text);
      if (known !== undefined) {
        mergeRule(known, permissions, policy);
        continue;
      }
      const rule = firstRule(pattern.text, permissions, policy);
      byPattern.set(pattern.text, rule);
      this.#add(pattern, rule);
    }
    this.#prefixes.sort((a, b) => b.prefix.length - a.prefix.length);
  }

  #add(rules: PathPattern, rule: Rule): void {
    if (rules.hasSegmentWildcards) {
      this.#segments.push({ rule, ...wildcardsOf(rules.text) });
    } else if (rules.isPrefix) {
      this.#prefixes.push({ prefix: rules.path, rule });
    } else {
      this.#exact.set(rules.path, rule);
    }
  }

  /** Decides about one request. `sudo` is reported separately. */
  decide(request: AclRequest): Verdict {
    if (request.operation === 'help') return helpVerdict;
    if (request.operation === 'header') return headVerdict;
    const rule = this.#ruleFor(request.path, request.operation);
    if (rule === undefined) return noMatch;
    const needed = neededFor[request.operation] ?? 'update';
    const reason = denialReason(rule, needed, request, this.#flavor);
    return reason === undefined ? allowing(rule, needed) : denying(rule, reason);
  }

  listLimits(path: string): ListLimits | undefined {
    return this.#ruleFor(path, 'list');
  }

  /** The result of `sys/capabilities` for a path: a sorted list, or `["deny"]`. */
  capabilities(path: string): readonly string[] {
    const held = this.#ruleFor(path.replace(/^\/+/, ''), 'list')?.capabilities;
    if (held === undefined || held.has('deny')) return ['deny'];
    const shown = shownOrder.filter(capability => held.has(capability));
    return shown.length > 0 ? shown : ['deny'];
  }

  /** Every pattern with its capabilities. OpenBao leaves out those with a `+`. */
  grants(): { readonly exact: JsonObject; readonly patterns: JsonObject } {
    const exact = anyNames<JsonObject>();
    for (const [path, rule] of this.#exact) exact[path] = shownRule(rule, shownCapabilities(rule));
    const patterns = anyNames<JsonObject>();
    for (const { prefix, rule } of this.#prefixes)
      patterns[prefix] = shownRule(rule, shownCapabilities(rule));
    if (vaultFlavors.includes(this.#flavor)) {
      for (const { rule } of this.#segments)
        patterns[rule.pattern] = shownRule(rule, shownCapabilities(rule));
    }
    return { exact, patterns };
  }

  /** Whether anything at or below a mount is allowed. Only then is the mount listed. */
  reachesBelow(mountPath: string): boolean {
    const grants = (rule: Rule): boolean => rule.capabilities.size > 0 && !rule.capabilities.has('deny');
    for (const [path, rule] of this.#exact) if (path.startsWith(mountPath) && grants(rule)) return true;
    const covering = this.#prefixes.find(({ prefix }) => mountPath.startsWith(prefix));
    if (covering !== undefined && grants(covering.rule)) return true;
    if (this.#prefixes.some(({ prefix, rule }) => prefix.startsWith(mountPath) && grants(rule))) return true;
    const parts = mountPath.replace(/\/$/, '').split('/');
    return this.#segments.some(
      ({ rule, segments }) =>
        grants(rule) &&
        parts.every((part, index) => {
          const wanted = segments[index];
          return wanted === undefined || wanted === '+' || wanted === part || wanted === '';
        }),
    );
  }

  #ruleFor(path: string, operation: Operation): Rule | undefined {
    const exact = this.#exact.get(path);
    if (exact !== undefined) return exact;
    const listing = operation === 'list' || operation === 'scan';
    if (!listing || !path.endsWith('/')) return this.#patternFor(path);
    const trimmed = path.slice(0, -1);
    const exactTrimmed = this.#exact.get(trimmed);
    if (exactTrimmed !== undefined) return exactTrimmed;
    return vaultFlavors.includes(this.#flavor)
      ? (this.#patternFor(trimmed) ?? this.#patternFor(path))
      : (this.#patternFor(path) ?? this.#patternFor(trimmed));
  }

  /** The pattern with wildcards that applies to a path: the most specific match. */
  #patternFor(path: string): Rule | undefined {
    const longest = this.#prefixes.find(({ prefix }) => path.startsWith(prefix));
    if (this.#segments.length === 0) return longest?.rule;
    let best: SegmentRule | undefined = longest && {
      rule: longest.rule,
      segments: [],
      isPrefix: true,
      firstWildcard: longest.prefix.length,
      wildcards: 0,
      path: longest.prefix,
    };
    const parts = path.split('/');
    for (const candidate of this.#segments) {
      if (matches(candidate, parts) && (best === undefined || hasLowerPriority(best, candidate)))
        best = candidate;
    }
    return best?.rule;
  }
}

function shownCapabilities({ capabilities }: Rule): readonly string[] {
  const shown = shownOrder.filter(capability => capabilities.has(capability));
  return capabilities.has('deny') || shown.length === 0 ? ['deny'] : shown;
}

function allowing(rule: Rule, needed: Capability): Verdict {
  let verdict = rule.verdicts.get(needed);
  if (verdict === undefined) {
    verdict = {
      allowed: true,
      root: false,
      sudo: rule.capabilities.has('sudo'),
      granting: rule.granting.get(needed) ?? [],
      pattern: rule.pattern,
      reason: `${rule.where} grants ${needed}${rule.controlled.has(needed) ? ', once others approve it' : ''}`,
      ...(rule.controlled.has(needed) && { needsApproval: true }),
    };
    rule.verdicts.set(needed, verdict);
  }
  return verdict;
}

function denying(rule: Rule, reason: string): Verdict {
  const sudo = rule.capabilities.has('sudo');
  return { allowed: false, root: false, sudo, granting: [], pattern: rule.pattern, reason };
}

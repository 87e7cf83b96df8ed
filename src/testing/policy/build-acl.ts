import type { Facts, FakeFlavor } from '../wire/flavor.ts';
import type { JsonObject } from '../wire/json.ts';
import { errorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { type AclBlock, CompiledAcl } from './acl.ts';
import type { ListLimits, Verdict } from './acl-rule.ts';
import type { Acl, AclRequest, ParsedPolicy } from './decision.ts';
import { fillPath, type PolicyFlags, TemplateFailure } from './fill-path.ts';
import { PolicyError, parsePolicyText } from './parse-policy.ts';
import type { PathBlock } from './policy.ts';
import type { TemplateSubject } from './templates.ts';

/** The rules of one caller, with more detail than requests need. */
export interface PolicyAcl extends Acl {
  /** The decision, and which rule of which policy made it. */
  explain(request: AclRequest): Verdict;
  /** The limits of the rule that applies to a list or a scan, if one does. */
  listLimits(path: string): ListLimits | undefined;
  readonly root: boolean;
  /** The allowed paths and patterns, as the web interface gets them. */
  grants(): { readonly exact: JsonObject; readonly patterns: JsonObject };
  /** Whether anything at or below a mount is allowed. Only then does the caller see the mount. */
  reachesBelow(mountPath: string): boolean;
}

interface ReadPolicy extends ParsedPolicy {
  readonly blocks: readonly PathBlock[];
  readonly flags: PolicyFlags;
}

/** Parsed policies are cached, because every new fake starts with the same two. */
const known = new Map<string, readonly PathBlock[]>();

function blocksOf(text: string, flavor: FakeFlavor): readonly PathBlock[] {
  const key = `${flavor} ${text}`;
  let blocks = known.get(key);
  if (blocks === undefined) {
    blocks = parsePolicyText(text, flavor);
    if (known.size >= 256) known.clear();
    known.set(key, blocks);
  }
  return blocks;
}

/** Parses a policy. Throws an `ErrorResponse` that starts with `failed to parse policy: `. */
export function parsePolicy(name: string, text: string, facts: Facts, flags: PolicyFlags = {}): ParsedPolicy {
  try {
    const read: ReadPolicy = { name, blocks: blocksOf(text, facts.flavor), flags };
    return read;
  } catch (error) {
    throw error instanceof PolicyError ? errorResponse(error.message) : error;
  }
}

/**
 * Combines policies into the rules of one caller. Templates are filled from the entity and its groups, and a path
 * without a value is ignored. Blocks whose `expiration` has passed by `now` no longer count.
 */
export function buildAcl(
  policies: readonly ParsedPolicy[],
  who: {
    readonly root: boolean;
    readonly entity: TemplateSubject['entity'];
    readonly groups?: TemplateSubject['groups'];
  },
  facts: Facts,
  now: () => number = () => 0,
): PolicyAcl {
  if (who.root) return rootAcl;
  const read = policies as readonly ReadPolicy[];
  const subject: TemplateSubject = { entity: who.entity, ...(who.groups && { groups: who.groups }) };
  let expiresMs = Number.POSITIVE_INFINITY;
  const compile = (): CompiledAcl => {
    const blocks: AclBlock[] = [];
    expiresMs = Number.POSITIVE_INFINITY;
    for (const { name, blocks: paths, flags } of read) {
      for (const permissions of paths) {
        if (permissions.expiresMs !== undefined) {
          if (permissions.expiresMs <= now()) continue;
          expiresMs = Math.min(expiresMs, permissions.expiresMs);
        }
        const pattern = fillPath(permissions.name, { name, flags }, subject, facts);
        if (pattern !== undefined) blocks.push({ policy: name, pattern, permissions });
      }
    }
    return new CompiledAcl(blocks, facts.flavor);
  };
  let compiled: CompiledAcl | undefined;
  const current = (): CompiledAcl => {
    if (compiled === undefined || (expiresMs !== Number.POSITIVE_INFINITY && expiresMs <= now())) {
      compiled = compile();
    }
    return compiled;
  };
  return {
    root: false,
    grants: () => current().grants(),
    decide: request => withoutApproval(current().decide(request), request),
    capabilities(path) {
      try {
        return current().capabilities(path);
      } catch (error) {
        throw error instanceof TemplateFailure ? error.ofLookup : error;
      }
    },
    explain: request => current().decide(request),
    listLimits: path => current().listLimits(path),
    reachesBelow: mountPath => current().reachesBelow(mountPath),
  };
}

const rootVerdict: Verdict = {
  allowed: true,
  root: true,
  sudo: true,
  granting: ['root'],
  reason: 'the token carries the policy root',
};

/** A token with the policy `root` may do everything. */
const rootAcl: PolicyAcl = {
  root: true,
  grants: () => ({ exact: {}, patterns: {} }),
  decide: () => rootVerdict,
  capabilities: () => ['root'],
  explain: () => rootVerdict,
  listLimits: () => undefined,
  reachesBelow: () => true,
};

/** A control group would return a wrapping token for the result, which the fake does not support. */
function withoutApproval(verdict: Verdict, { path }: AclRequest): Verdict {
  if (verdict.needsApproval)
    throw new UnsupportedByFake(`a request on ${path} that a control group has to approve`);
  return verdict;
}

import { InvalidInputError } from '../core/errors.ts';
import { readOptions } from '../core/options/read-options.ts';
import type { OptionTable } from '../core/options/table.ts';
import type { LintContext, LintRule, PolicyFinding, PolicyMount, Problem } from './finding.ts';
import { Grants } from './grants.ts';
import { type PolicyBlock, parsePolicy } from './read-policy.ts';
import { denyOverridden } from './rules/deny-overridden.ts';
import { escalation } from './rules/escalation.ts';
import { hiddenList } from './rules/hidden-list.ts';
import { kvPrefix } from './rules/kv-prefix.ts';
import { literalStars } from './rules/literal-star.ts';
import { missingSudo } from './rules/missing-sudo.ts';
import { missingUpdate } from './rules/missing-update.ts';
import { tooBroad } from './rules/too-broad.ts';
import { unreachable } from './rules/unreachable.ts';
import { findRejections } from './validation/find-rejections.ts';
import { budgetExhausted, workBudget } from './work-budget.ts';

export interface LintOptions {
  /**
   * All secrets engines by path: the result of `vault.sys.mounts.list()`, or types such as
   * `{ secret: 'kv-v2' }`. Without it, KV prefixes and misspelled mounts are not checked.
   */
  readonly mounts?: Readonly<Record<string, PolicyMount | string>> | undefined;
  /**
   * The product that the policy is written for. Without it, a problem that affects only one product is a
   * warning.
   */
  readonly product?: 'openbao' | 'vault' | undefined;
}

const lintOptions: OptionTable<LintOptions> = { mounts: 'value', product: 'value' };

const rules: Readonly<Record<string, LintRule>> = {
  unreachable,
  'kv-prefix': kvPrefix,
  'missing-sudo': missingSudo,
  'deny-overridden': denyOverridden,
  'hidden-list': hiddenList,
  escalation,
  'too-broad': tooBroad,
  'missing-update': missingUpdate,
};

/**
 * Checks an ACL policy for mistakes, and returns the findings in the order of the text. It reports what a
 * server would reject, blocks that allow too much, and blocks that do not allow or deny what they appear to.
 * It sends no requests.
 *
 * The paths of secrets engines and misspelled mounts are checked only if you pass `mounts`.
 *
 * See `docs/reference/limits.md#limits-of-the-policy-linter`.
 *
 * @throws {@link InvalidInputError} if the policy cannot be parsed, has over 1.1 million characters, or has a path of
 *   over 1,024.
 *
 * @example
 * ```ts
 * const policy = 'path "secret/app/*" { capabilities = ["read"] }';
 * const findings = lintPolicy(policy, { mounts: { secret: 'kv-v2' } });
 * for (const { line, message } of findings) console.log(`line ${line}: ${message}`);
 * ```
 */
export function lintPolicy(text: string, options: LintOptions = {}): readonly PolicyFinding[] {
  const policy = parsePolicy(text);
  const { blocks } = policy;
  const { product, mounts } = readOptions('lintPolicy', options, lintOptions, arguments[2]);
  if (product !== undefined && product !== 'openbao' && product !== 'vault')
    throw new InvalidInputError('product', 'must be "openbao" or "vault"');
  const grants = new Grants(blocks, workBudget(text.length));
  const context: LintContext = { product, grants, mounts: readMounts(mounts) };
  const skippedRules = new Set<string>();
  let firstSkipped: PolicyBlock | undefined;
  const check = (block: PolicyBlock): Problem[] =>
    Object.entries(rules).flatMap(([name, rule]) => {
      try {
        return rule(block, context) ?? [];
      } catch (error) {
        if (error !== budgetExhausted) throw error;
        skippedRules.add(`"${name}"`);
        firstSkipped ??= block;
        return [];
      }
    });
  // Concatenated policies repeat blocks, and a rule may visit every block at or below a path.
  const known = new Map<string, readonly Problem[]>();
  const findings = blocks.flatMap(block => {
    const { path, capabilities, line } = block;
    const key = `${capabilities} ${path}`;
    const problems = known.get(key) ?? check(block);
    known.set(key, problems);
    return [...problems, ...literalStars(block)].map(problem => ({ ...problem, path, line }));
  });
  if (firstSkipped !== undefined) {
    const message = `the policy is too complex, so ${[...skippedRules].join(', ')} did not check the blocks from ${JSON.stringify(firstSkipped.path)} on; use fewer overlapping wildcards or shorter paths, or split the policy`;
    findings.push({ rule: 'incomplete', severity: 'error', path: '', line: firstSkipped.line, message });
  }
  const rejections = findRejections(text.replace(/^\uFEFF/, ''), policy, product);
  return [...rejections, ...findings].sort((one, other) => one.line - other.line);
}

function readMounts(mounts: LintOptions['mounts']): LintContext['mounts'] {
  if (mounts === undefined) return undefined;
  const must = 'must be an object such as { secret: "kv-v2" }, or the awaited list of mounts';
  if (Object.prototype.toString.call(mounts) !== '[object Object]')
    throw new InvalidInputError('mounts', must);
  return Object.entries(mounts).map(([path, given]) => {
    const mount: PolicyMount = typeof given === 'string' ? { type: given } : given;
    if (typeof mount?.type !== 'string') throw new InvalidInputError('mounts', must);
    const type = ['kv', 'generic'].includes(mount.type)
      ? `kv-v${mount.options?.['version'] || 1}`
      : mount.type;
    return { path: `${path.replace(/^\/|\/$/g, '')}/`, type };
  });
}

import { sudoPaths } from '../../core/sudo-paths.ts';
import type { LintContext, Problem } from '../finding.ts';
import { allowsAnything } from '../grants.ts';
import { covers, exampleOf } from '../patterns.ts';
import type { PolicyBlock } from '../read-policy.ts';

export const ofPki: readonly string[] = ['root', 'root/sign-self-issued'];

/** A block for a root-protected path, without `sudo`. A broader block may leave such paths out on purpose. */
export function missingSudo(
  { path, capabilities }: PolicyBlock,
  { grants, mounts = [] }: LintContext,
): Problem | undefined {
  if (!allowsAnything(capabilities) || grants.of(path).has('sudo')) return undefined;
  const example = exampleOf(path);
  // next to other capabilities, "list" is often there by habit
  const asked =
    capabilities.every(name => name === 'list') && !example.endsWith('/')
      ? [example, `${example}/`]
      : [example];
  const ofMounts = mounts.flatMap(mount =>
    mount.type === 'pki' ? ofPki.map(rest => mount.path + rest) : [],
  );
  if (![...sudoPaths, ...ofMounts].some(pattern => asked.some(each => covers(pattern, each))))
    return undefined;
  return {
    rule: 'missing-sudo',
    severity: 'error',
    message: 'the server refuses this path without "sudo"; add it to this block',
  };
}

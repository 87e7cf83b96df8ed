import type { Check } from '../check.ts';
import { durationText } from '../grants/lifetime.ts';
import type { SurveyedNode } from '../types/survey.ts';
import type { Command } from '../verdict.ts';

const quarter = 90 * 86_400;

export const keyChecks: readonly Check[] = [
  {
    id: 'KEY-1',
    needs: 'the cluster',
    severity: 'medium',
    title: 'No copy of the key shares is left in storage',
    advice: 'First make sure that every holder can decrypt their share. Snapshots that exist keep the copy.',
    run(it) {
      for (const [path, exists] of it.each(it.settings?.shareBackups))
        if (exists) it.fail(`${path} holds encrypted key shares`, { command: ['delete', path] });
    },
  },
  {
    id: 'KEY-2',
    needs: 'every node',
    severity: 'high',
    title: 'No rekey or root token generation is in progress',
    advice: 'Find out who started it. Cancel it if nobody is working on it.',
    run(it) {
      if (it.survey.leader === undefined) it.unknown('the attempts on the leader');
      for (const [name, { ceremonies }, node] of it.ofNodes(({ settings }) => settings))
        for (const [path, started] of it.each(ceremonies, node))
          if (started) it.fail(`${name}: ${path} is in progress`, { command: cancel(node, path) });
    },
  },
  {
    id: 'KEY-3',
    needs: 'every node',
    severity: 'high',
    title: 'Rekey and root token generation need a token',
    advice:
      'OpenBao: see LSN-2. Vault 2: remove enable_unauthenticated_access. Vault 1: upgrade, or block the paths in a proxy.',
    run(it) {
      for (const [name, { withoutToken }, node] of it.ofNodes(({ settings }) => settings))
        for (const [path, isPublic] of it.each(withoutToken.filter(isCeremony), node))
          if (isPublic) it.fail(`${name} serves ${path} without a token`);
    },
  },
  {
    id: 'KEY-4',
    needs: 'the cluster',
    severity: 'low',
    title: 'The encryption key is rotated',
    run(it) {
      const installedAt = it.see(it.settings?.keyInstalledAt);
      if (installedAt !== undefined && it.daysSince(installedAt) > it.limits.keyAgeDays)
        it.fail(`the key is in use since ${installedAt}`, { command: ['operator', 'rotate'] });
      if (it.see(it.settings?.rotatesKey) !== false) return;
      const before = it.settings?.keyRotationSeconds;
      const seconds = Math.min(before || quarter, quarter);
      const onlyIf = before === undefined ? 'the interval is not shorter now' : undefined;
      // Vault ignores a write that changes only "enabled", so an unchanged interval is first set to another
      // value and then restored.
      for (const interval of seconds === before ? [seconds + 1, seconds] : [seconds])
        it.fail('automatic rotation is off', {
          command: ['write', 'sys/rotate/config', 'enabled=true', `interval=${durationText(interval)}`],
          onlyIf,
        });
    },
  },
];

/** Vault cancels a rekey only with its nonce. */
function cancel({ address, product }: SurveyedNode, path: string): Command {
  const at = `-address=${address}`;
  if (product !== 'vault' || !path.startsWith('sys/rekey')) return ['delete', at, path];
  const target = `-target=${path.includes('recovery') ? 'recovery' : 'barrier'}`;
  return ['operator', 'rekey', at, target, '-cancel', '-nonce', ['read', at, '-field=nonce', path]];
}

export function isCeremony({ path }: { readonly path: string }): boolean {
  return /^sys\/(?:rekey|generate-root)/.test(path);
}

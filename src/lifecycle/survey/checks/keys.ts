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
    run(view) {
      for (const [path, exists] of view.each(view.settings?.shareBackups))
        if (exists) view.fail(`${path} holds encrypted key shares`, { command: ['delete', path] });
    },
  },
  {
    id: 'KEY-2',
    needs: 'every node',
    severity: 'high',
    title: 'No rekey or root token generation is in progress',
    advice: 'Find out who started it. Cancel it if nobody is working on it.',
    run(view) {
      if (view.survey.leader === undefined) view.unknown('the attempts on the leader');
      for (const [name, { ceremonies }, node] of view.ofNodes(({ settings }) => settings))
        for (const [path, started] of view.each(ceremonies, node))
          if (started) view.fail(`${name}: ${path} is in progress`, { command: cancel(node, path) });
    },
  },
  {
    id: 'KEY-3',
    needs: 'every node',
    severity: 'high',
    title: 'Rekey and root token generation need a token',
    advice:
      'OpenBao: see LSN-2. Vault 2: remove enable_unauthenticated_access. Vault 1: upgrade, or block the paths in a proxy.',
    run(view) {
      for (const [name, { withoutToken }, node] of view.ofNodes(({ settings }) => settings))
        for (const [path, isPublic] of view.each(withoutToken.filter(isCeremony), node))
          if (isPublic) view.fail(`${name} serves ${path} without a token`);
    },
  },
  {
    id: 'KEY-4',
    needs: 'the cluster',
    severity: 'low',
    title: 'The encryption key is rotated',
    run(view) {
      const installedAt = view.see(view.settings?.keyInstalledAt);
      if (installedAt !== undefined && view.daysSince(installedAt) > view.limits.keyAgeDays)
        view.fail(`the key is in use since ${installedAt}`, { command: ['operator', 'rotate'] });
      if (view.see(view.settings?.rotatesKey) !== false) return;
      const before = view.settings?.keyRotationSeconds;
      const seconds = Math.min(before || quarter, quarter);
      const onlyIf = before === undefined ? 'the interval is not shorter now' : undefined;
      // Vault ignores a write that changes only "enabled", so an unchanged interval is first set to another
      // value and then restored.
      for (const interval of seconds === before ? [seconds + 1, seconds] : [seconds])
        view.fail('automatic rotation is off', {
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

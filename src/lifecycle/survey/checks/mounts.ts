import { versionChanges } from '../../../cluster/version-changes.ts';
import { compareVersions } from '../../../core/compare-versions.ts';
import type { Check } from '../check.ts';
import { olderSurvey } from '../seen.ts';
import { isKv } from '../survey-mounts.ts';

export const mountChecks: readonly Check[] = [
  {
    id: 'MNT-1',
    needs: 'every namespace',
    severity: 'medium',
    title: 'Secrets engines have safe options',
    advice: 'KV 2 has other API paths, and the upgrade cannot be undone. An exportable key must be replaced.',
    run(view) {
      for (const { path, version } of view.see(view.here.mounts)?.filter(isKv) ?? [])
        if (version !== '2')
          view.fail(`${path} is KV 1, which keeps no old versions`, {
            command: ['kv', 'enable-versioning', '--', path],
            // KV v2 changes the API paths: a "deny" on secret/private/* stops matching, while a "read" on
            // secret/* still matches.
            onlyIf: 'its clients and policies, also every "deny", have the paths of KV 2',
          });
      for (const [path, options] of view.each(view.here.transitKeys))
        for (const option of options)
          view.fail(`${path} has ${option}`, {
            command:
              option === 'deletion_allowed'
                ? ['write', '--', `${path}/config`, `${option}=false`]
                : undefined,
          });
      for (const [path, options] of view.each(view.here.pkiRoles))
        for (const option of options)
          view.fail(`${path} has ${option}`, {
            advice:
              'Certificates that exist stay valid. Review them, and revoke those for names that you do not allow.',
            command: ['patch', '--', path, `${option}=false`],
          });
    },
  },
  {
    id: 'MNT-2',
    needs: 'every namespace',
    severity: 'high',
    title: 'Every mount responds',
    advice:
      'Install and register the plugin, and restart the nodes. Do not disable the mount: that deletes its data.',
    run(view) {
      for (const table of [view.here.mounts, view.here.authMethods])
        for (const { path, type, answers: responds } of view.see(table) ?? [])
          if (view.see(responds ?? olderSurvey('whether mounts respond')) === false)
            view.fail(`${path} is mounted but does not respond: its plugin "${type}" is missing or fails`);
    },
  },
  {
    id: 'MNT-3',
    needs: 'every namespace',
    severity: 'low',
    title: 'No mount needs a built-in plugin that a later version lacks',
    advice:
      'Before you upgrade, register the plugin as an external one, or move to another method or engine.',
    run(view) {
      const { product, version } = view.leader ?? {};
      if (version === undefined) return view.unknown('the version of the leader');
      const ahead = versionChanges.filter(
        change => change.product === product && compareVersions(version, change.version) < 0,
      );
      for (const [kind, table] of [
        ['secret', view.here.mounts],
        ['auth', view.here.authMethods],
      ] as const)
        for (const { path, type, external } of view.see(table) ?? []) {
          const change = ahead.find(({ removed }) => removed[kind]?.includes(type));
          if (change && !external)
            view.fail(`${path} stops working in ${change.version}, which has no "${type}"`);
        }
    },
  },
];

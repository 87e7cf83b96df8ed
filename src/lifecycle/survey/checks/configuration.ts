import type { Check } from '../check.ts';
import type { NodesInspection } from '../inspection.ts';

const hour = 3600;

export const configurationChecks: readonly Check[] = [
  {
    id: 'CFG-1',
    needs: 'every node',
    severity: 'high',
    title: 'Raw storage and introspection are off',
    advice: 'Remove the option from the configuration, and restart the node.',
    run(view) {
      failIfEnabled(view, /^(?:raw_storage|introspection)_endpoint$/);
      for (const [name, isOn] of view.ofNodeSettings(({ devRawStorage }) => devRawStorage))
        if (isOn) view.fail(`${name} serves sys/raw, as every dev server does`);
    },
  },
  {
    id: 'CFG-2',
    needs: 'every node',
    severity: 'medium',
    title: 'No node logs at debug or trace level',
    advice: 'Also set log_level = "info" in the configuration.',
    run(view) {
      for (const [name, levels, { address }] of view.ofNodeSettings(({ logLevels }) => logLevels))
        for (const level of levels)
          if (level === 'debug' || level === 'trace')
            view.fail(`${name} logs at level ${level}`, {
              command: ['write', `-address=${address}`, 'sys/loggers', 'level=info'],
            });
    },
  },
  {
    id: 'CFG-3',
    needs: 'every node',
    severity: 'medium',
    title: 'Leases are short by default',
    advice:
      'Set default_lease_ttl = "1h" and max_lease_ttl = "720h" in the configuration, and restart the node. Tokens and leases that exist keep their expiry: revoke the long ones.',
    run(view) {
      for (const [name, config] of view.configs()) {
        const longest = config.maxLeaseSeconds / hour || 768;
        const usual = Math.min(longest, config.defaultLeaseSeconds / hour || 768);
        if (usual > 24) view.fail(`${name}: a lease lasts ${usual} hours by default`);
        if (longest > 768) view.fail(`${name}: a lease may last ${longest} hours`);
      }
    },
  },
  {
    id: 'CFG-4',
    needs: 'every node',
    severity: 'medium',
    title: 'No safeguard is turned off',
    advice: 'Remove the option from the configuration, and restart the node.',
    run: view =>
      failIfEnabled(
        view,
        /^(?:disable_(?:cache|clustering|sealwrap|printable_check)$|unsafe_(?!allow_api_audit))/,
      ),
  },
  {
    id: 'CFG-5',
    needs: 'the cluster',
    severity: 'high',
    title: 'CORS does not allow every origin',
    advice: 'Turn CORS off, or list your own sites in allowed_origins.',
    run(view) {
      if (view.see(view.settings?.corsOrigins)?.includes('*'))
        view.fail('CORS allows the origin *', { command: ['delete', 'sys/config/cors'] });
    },
  },
  {
    id: 'CFG-6',
    needs: 'every node',
    severity: 'low',
    title: 'The web UI keeps its HSTS header',
    advice: 'Remove Strict-Transport-Security from custom_response_headers, and restart the node.',
    run(view) {
      for (const [name, { enabled, listeners }] of view.configs())
        if (enabled.includes('enable_ui') && listeners.some(({ turnsOffHsts }) => turnsOffHsts))
          view.fail(`${name} serves the UI with HSTS turned off`);
    },
  },
  {
    id: 'CFG-7',
    needs: 'every node',
    severity: 'low',
    title: 'Telemetry is configured',
    advice: 'Add telemetry { prometheus_retention_time = "1m" } to the configuration, and restart the node.',
    run(view) {
      for (const [name, { hasTelemetry }] of view.configs())
        if (!hasTelemetry) view.fail(`${name} has no telemetry`);
    },
  },
  {
    id: 'CFG-8',
    needs: 'every node',
    severity: 'low',
    title: 'All nodes are configured alike',
    advice: 'Write all configurations from one source, and restart the nodes that differ.',
    run(view) {
      const all = Array.from(
        view.configs(),
        ([name, { enabled, seals, defaultLeaseSeconds, maxLeaseSeconds }]) => ({
          name,
          options: [
            ...enabled,
            ...seals.map(({ type }) => `seal "${type}"`),
            `default_lease_ttl = ${defaultLeaseSeconds}`,
            `max_lease_ttl = ${maxLeaseSeconds}`,
          ],
        }),
      );
      for (const option of new Set(all.flatMap(({ options }) => options))) {
        const names = all.filter(({ options }) => options.includes(option)).map(({ name }) => name);
        if (names.length < all.length) view.fail(`${option} is only on ${names.join(', ')}`);
      }
    },
  },
];

function failIfEnabled(view: NodesInspection, options: RegExp): void {
  for (const [name, { enabled }] of view.configs())
    for (const option of enabled) if (options.test(option)) view.fail(`${name} has ${option}`);
}

import type { Check } from '../check.ts';
import type { Inspection } from '../inspection.ts';
import type { Seen } from '../seen.ts';
import { type Failure, unusedName } from '../verdict.ts';

const secretField =
  /password|passphrase|^(?:client_)?(?:token|secret)$|^secret_(?:id|key)$|private_key|^(?:jwt|plaintext|data)$/i;

export const auditChecks: readonly Check[] = [
  {
    id: 'AUD-1',
    needs: 'the cluster',
    severity: 'critical',
    title: 'Requests are audited',
    advice: 'Add two audit devices.',
    run(view) {
      const devices = view.see(view.survey.auditDevices);
      if (devices?.every(discards))
        view.fail(
          devices.length > 0 ? 'every audit device discards its log' : 'there is no audit device',
          toFile(view),
        );
    },
  },
  {
    id: 'AUD-2',
    needs: 'the cluster',
    severity: 'high',
    title: 'One failing audit device does not stop the cluster',
    advice: 'Add a device that writes somewhere else.',
    run(view) {
      const [target, other] = new Set(view.see(view.survey.auditDevices)?.map(device => device.target));
      if (target !== undefined && other === undefined)
        view.fail(
          `the audit log goes only to ${target}`,
          target === 'stdout' ? toFile(view) : enable(view, 'stdout', 'file_path=stdout'),
        );
    },
  },
  {
    id: 'AUD-3',
    needs: 'the cluster',
    severity: 'critical',
    title: 'The audit log holds no secret in clear',
    advice: 'First add a device without log_raw. Treat every secret in the old log as leaked.',
    run(view) {
      const devices = view.see(view.survey.auditDevices) ?? [];
      const onlyIf = devices.every(device => device.logRaw || discards(device))
        ? 'another device keeps a log'
        : view.survey.product === 'vault'
          ? undefined
          : 'no audit block of the configuration declares it';
      for (const { path, logRaw } of devices)
        if (logRaw)
          view.fail(`the device ${path} has log_raw`, { command: ['delete', `sys/audit/${path}`], onlyIf });
    },
  },
  {
    id: 'AUD-4',
    needs: 'the cluster',
    severity: 'medium',
    title: 'The audit devices have safe options',
    advice: 'Options cannot be changed: add a file device with the default options, then remove the old one.',
    run(view) {
      const devices = view.see(view.survey.auditDevices) ?? [];
      if (devices.length > 0 && devices.every(({ type }) => type !== 'file'))
        view.fail('no device writes to a file');
      for (const { path, hmacAccessor, hasPrefix, target } of devices) {
        if (!hmacAccessor) view.fail(`the device ${path} logs token accessors in clear`);
        if (hasPrefix) view.fail(`the device ${path} has a prefix`);
        if (discards({ target })) view.fail(`the device ${path} discards its log`, { severity: 'high' });
      }
    },
  },
  {
    id: 'AUD-5',
    needs: 'every namespace',
    severity: 'high',
    title: 'No mount exempts a secret field from hashing',
    advice: 'The log keeps what it already holds. Replace the secrets that were sent in these fields.',
    run(view) {
      for (const { path, config } of [view.here.mounts, view.here.authMethods].flatMap(
        all => view.see(all) ?? [],
      )) {
        for (const option of ['audit_non_hmac_request_keys', 'audit_non_hmac_response_keys'] as const) {
          const fields = config[option] ?? [];
          const secret = fields.filter(field => secretField.test(field));
          const command = [
            'write',
            `sys/mounts/${path}tune`,
            `${option}=${fields.filter(field => !secret.includes(field))}`,
          ];
          if (secret.length > 0) view.fail(`${path} has ${secret.join(', ')} in ${option}`, { command });
        }
      }
    },
  },
  {
    id: 'AUD-6',
    needs: 'the cluster',
    severity: 'high',
    title: 'Audit writes succeed',
    advice: "The leader's log names the device. Fix its disk or its receiver.",
    run(view) {
      const failures = view.see(view.leader && view.settings?.metrics)?.auditFailures ?? 0;
      if (failures > 0) view.fail(`${failures} audit writes failed in the leader's last metrics interval`);
    },
  },
  {
    id: 'AUD-7',
    needs: 'every node',
    severity: 'high',
    title: 'The API cannot make the server write files of its choice',
    advice: 'Remove the option from the configuration, and restart the node.',
    run(view) {
      for (const [name, { enabled }] of view.configs())
        for (const option of ['unsafe_allow_api_audit_creation', 'allow_audit_log_prefixing'])
          if (enabled.includes(option)) view.fail(`${name} has ${option}`);
    },
  },
  {
    id: 'AUD-8',
    needs: 'the cluster',
    severity: 'critical',
    title: 'The leader serves audited requests',
    advice:
      "An audit device or the storage probably hangs or is full. Read the leader's log, and check its disks.",
    impact: 'outage',
    run(view) {
      const { auditDevices, members, autopilot, haNodes, unseen } = view.survey;
      const { leader } = view;
      // sys/leader is not audited, and is requested at the same time. If it fails too, the node or the
      // network is slow, and the audit devices are not to blame.
      const isResponsive =
        leader && !unseen.some(({ node, path }) => node === leader.address && path === 'sys/leader');
      const { code, reason } = auditDevices.unseen ?? {};
      // Unauthenticated requests are audited too. If one was denied in time, auditing works, and the timeout
      // came from the client's own login.
      const probe = leader?.settings.value?.withoutToken.find(({ path }) => path === 'sys/metrics');
      const isLogin = code === 'TIMEOUT' && probe?.value === false;
      // One request can fail by chance, while the others are denied or do not apply to the storage.
      const haveFailed = hasFailed(auditDevices) && [members, autopilot, haNodes].some(hasFailed);
      if (isResponsive && !isLogin && !members.value && !autopilot.value && haveFailed) {
        const evidence = `${leader.address} reports its status, but audited requests fail: ${reason}`;
        const step = `${evidence}. Read its log, and free a full disk, or start or unblock the receiver of the audit device. Do not restart the node, which would seal it. If other clients are served, check the survey's own login. Then plan again`;
        view.fail(evidence, { step });
      } else view.see(auditDevices);
    },
  },
];

function hasFailed({ unseen }: Seen<unknown>): boolean {
  return unseen?.code === 'TIMEOUT' || unseen?.code === 'SERVER_ERROR';
}

function discards({ target }: { readonly target: string }): boolean {
  return target === 'discard' || target === '/dev/null';
}

function toFile(view: Inspection): Failure {
  return {
    ...enable(view, 'file', 'file_path=/var/log/vault/audit.log'),
    onlyIf: 'every node can write to this file',
  };
}

function enable(view: Inspection, name: string, option: string): Failure {
  if (view.survey.product !== 'vault')
    return { advice: 'OpenBao takes audit devices as audit blocks in the configuration of every node.' };
  const taken = view.see(view.survey.auditDevices)?.map(({ path }) => path.replace(/\/.*/, '')) ?? [];
  return { command: ['audit', 'enable', `-path=${unusedName(name, taken)}`, 'file', option] };
}

import type { VaultClient } from '../../../client.ts';
import type { BootstrapRun } from '../bootstrap-run.ts';
import { compareFields, count, flag, type Normalizers, seconds, splitFields } from './compare-fields.ts';

/** Servers treat 0 as their default value, so it is normalized to that. */
const normalizers: Normalizers = {
  cleanup_dead_servers: flag,
  dead_server_last_contact_threshold: value => seconds(value) || 86_400,
  disable_upgrade_migration: flag,
  last_contact_threshold: value => seconds(value) || 10,
  max_trailing_logs: value => count(value) || 1000,
  min_quorum: count,
  server_stabilization_time: value => seconds(value) || 10,
};

/** Writes the settings of autopilot if any differs. */
export async function applyAutopilot(run: BootstrapRun, vault: VaultClient): Promise<void> {
  const { ledger, plan } = run;
  const wanted = plan.autopilot;
  if (wanted === undefined) return;
  const { autopilot } = vault.raft;
  const subject = { kind: 'autopilot', name: '' };
  const old = await ledger.readOld(() =>
    run.retryDuringElection('autopilot', call => autopilot.configuration(call)),
  );
  const found = typeof old === 'object' ? old : undefined;
  const [fields, ignored] = splitFields(
    compareFields(normalizers, wanted, found),
    name => !found || name in found,
  );
  ledger.addConflict(subject, ignored, 'this server has no such setting. Take it out of the plan');
  await ledger.apply({ action: 'update', ...subject, fields }, () =>
    run.retryDuringElection('autopilot', call => autopilot.configure(wanted, call)),
  );
  for (const [name, value] of Object.entries(wanted)) {
    if (fields[name]?.from && value !== false && seconds(value) === 0)
      ledger.notes.push(
        `autopilot keeps its old ${name} until the next election, because the plan sets it to 0`,
      );
  }
  run.report('autopilot', 'done');
}

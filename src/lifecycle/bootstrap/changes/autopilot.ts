import type { VaultClient } from '../../../client.ts';
import { readBeforeWrite } from '../../../http/ignore-failure.ts';
import { isZero } from '../../../raft/autopilot-update.ts';
import type { BootstrapRun } from '../bootstrap-run.ts';
import type { Refusal } from './change.ts';
import { compareFields, count, flag, type Normalizers, seconds, splitFields } from './compare-fields.ts';

const normalizers: Normalizers = {
  cleanup_dead_servers: flag,
  dead_server_last_contact_threshold: seconds,
  disable_upgrade_migration: flag,
  last_contact_threshold: seconds,
  max_trailing_logs: count,
  min_quorum: count,
  server_stabilization_time: seconds,
};

/** Servers cannot set `min_quorum` back to 0. */
export async function findIgnoredQuorum(
  { plan, call }: BootstrapRun,
  vault: VaultClient,
): Promise<Refusal[]> {
  if (!isZero(plan.autopilot?.min_quorum)) return [];
  const stored = await readBeforeWrite(call, read => vault.raft.autopilot.configuration(read));
  if (!stored?.min_quorum) return [];
  const message = `servers ignore a min_quorum of 0, and would keep ${stored.min_quorum}. Set it to 1 or more`;
  return [{ kind: 'autopilot', name: '', message }];
}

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
  run.report('autopilot', 'done');
}

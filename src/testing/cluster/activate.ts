import { InvalidInputError } from '../../core/errors.ts';
import { type AuditSpec, enableAudit } from '../server/enable-audit.ts';
import { ErrorResponse } from '../wire/server-error.ts';
import type { FakeNode } from './world.ts';

/** Applies the audit devices of the configuration when a node becomes active. */
export function applyDeclaredAudit(node: FakeNode): void {
  const { core, world } = node;
  if (!world.facts.openbao) return;
  const wanted = new Map(
    world.declaredAudit.map(spec => [spec.path.endsWith('/') ? spec.path : `${spec.path}/`, spec]),
  );
  for (const device of core.audit.devices()) {
    if (device.declared && !wanted.has(device.path)) core.audit.remove(device.path);
  }
  for (const [path, spec] of wanted) {
    if (core.audit.at(path) === undefined) declare(core, { ...spec, path });
  }
}

/** Throws for an invalid device, where a real node would lose and regain leadership forever. */
function declare(core: FakeNode['core'], spec: AuditSpec): void {
  try {
    enableAudit(core, spec, true);
  } catch (error) {
    if (!(error instanceof ErrorResponse)) throw error;
    throw new InvalidInputError(`audit ${spec.path}`, `the server rejects this device: ${error.text}`);
  }
}

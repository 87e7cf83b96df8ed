import type { HclItem } from '../../hcl/hcl-tree.ts';
import type { Diagnostics } from '../cluster/world.ts';
import { blockOf, boolOf, lastOf, nameOf, secondsOf } from './field-values.ts';

/** The diagnostic endpoints that a configuration enables. */
export function readDiagnostics(
  items: readonly HclItem[],
  listeners: readonly HclItem[],
): Partial<Diagnostics> {
  const telemetry = items.filter(item => nameOf(item) === 'telemetry');
  const fields = telemetry.flatMap(item => blockOf(item.value));
  // Without a value, the stanza keeps metrics for a day.
  const retention = secondsOf(lastOf(fields, 'prometheus_retention_time'), 'prometheus_retention_time');
  const prometheus = telemetry.length > 0 && retention !== 0;
  const openMetrics = listeners
    .flatMap(listener => blockOf(listener.value))
    .filter(item => nameOf(item) === 'telemetry')
    .some(item => flag(blockOf(item.value), 'unauthenticated_metrics_access'));
  return {
    ...(prometheus && { prometheus }),
    ...(openMetrics && { openMetrics }),
    ...(flag(items, 'introspection_endpoint') && { introspection: true }),
    ...(flag(items, 'raw_storage_endpoint') && { rawStorage: true }),
  };
}

function flag(items: readonly HclItem[], name: string): boolean {
  return boolOf(lastOf(items, name), name) ?? false;
}

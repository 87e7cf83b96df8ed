import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Operation } from '../../policy/decision.ts';

const commands: Readonly<Partial<Record<Operation, string>>> = {
  read: 'get',
  list: 'list',
  scan: 'scan',
  create: 'put',
  update: 'put',
  patch: 'patch',
  delete: 'delete',
};

export function notFound(warning: string): LogicalResponse {
  return { status: 404, data: null, warnings: [warning] };
}

/** The response for a path without `data/` or `metadata/`. */
export function invalidPath({ core, request }: Pick<Call, 'core' | 'request'>): LogicalResponse {
  const cli = core.facts.openbao ? 'bao' : 'vault';
  return notFound(
    `Invalid path for a versioned K/V secrets engine. See the API docs for the appropriate API endpoints to use. If using the ${core.facts.product} CLI, use '${cli} kv ${commands[request.operation] ?? 'get'}' for this operation.`,
  );
}

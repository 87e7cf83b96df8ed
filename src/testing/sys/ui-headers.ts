import type { Core } from '../endpoint/core.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { RouteTable } from '../endpoint/engine.ts';
import { errorResponse } from '../wire/server-error.ts';

const prefix = 'core/ui/headers/';

const routes = endpoints({
  'LIST /sys/config/ui/headers': {
    fields: {},
    sudo: true,
    run: ({ core }) => ({ data: { keys: core.root.list(prefix) } }),
  },
  'GET /sys/config/ui/headers/{header}': {
    fields: { multivalue: 'bool' },
    sudo: true,
    run({ core, params, input }) {
      const values = valuesOf(core, params.header);
      const [first = ''] = values;
      if (values.length === 0) return undefined;
      return { data: input.multivalue ? { values } : { value: first } };
    },
  },
  'POST /sys/config/ui/headers/{header}': {
    fields: { values: 'strings', multivalue: 'bool' },
    sudo: true,
    run({ core, params, input }) {
      const { values = [] } = input;
      if (values.length === 0) throw errorResponse('header and values must be specified');
      const name = canonical(params.header);
      if (name.startsWith('X-Vault-')) throw errorResponse('X-Vault headers cannot be set');
      core.root.put(prefix + name, values);
      if (name !== 'Content-Security-Policy') return { data: null };
      return {
        data: null,
        warnings: [`overriding default ${name} which is secure by default, proceed with caution`],
      };
    },
  },
  'DELETE /sys/config/ui/headers/{header}': {
    fields: {},
    sudo: true,
    run({ core, params }) {
      core.root.delete(prefix + canonical(params.header));
      return undefined;
    },
  },
});

/** Headers for the pages of the web interface. The fake stores them, and has no pages. */
export const uiHeaderRoutes: RouteTable = routes;

function valuesOf(core: Core, header: string): readonly string[] {
  return core.root.get<readonly string[]>(prefix + canonical(header)) ?? [];
}

/** `x-foo` becomes `X-Foo`. */
function canonical(header: string): string {
  return header
    .split('-')
    .map(part => part.slice(0, 1).toUpperCase() + part.slice(1).toLowerCase())
    .join('-');
}

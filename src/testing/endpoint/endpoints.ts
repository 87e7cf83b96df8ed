import type { FakeFlavor } from '../wire/flavor.ts';
import type { Call, Endpoint, ParamsOf } from './engine.ts';
import type { Fields, InputOf } from './fields.ts';
import type { LogicalResponse } from './logical-response.ts';

export interface EndpointSpec<R, F extends Fields> {
  readonly fields: F;
  readonly unauthenticated?: boolean;
  readonly sudo?: boolean;
  readonly freeForm?: boolean;
  /** The flavors that have this route. Default: all. */
  readonly only?: readonly FakeFlavor[];
  /** Fields that only some flavors have. The others ignore them with a warning. */
  readonly fieldsOnly?: { readonly [N in keyof F]?: readonly FakeFlavor[] };
  exists?(call: Call<InputOf<F>, ParamsOf<R>>): boolean;
  run(call: Call<InputOf<F>, ParamsOf<R>>): LogicalResponse | undefined;
}

/**
 * Builds a route table in which each endpoint knows the types of its own fields and captures: `endpoints({ 'GET
 * /{kv2}/data/{+path}': { fields: { version: 'int' }, run: ({ input, params }) => … } })`.
 */
export function endpoints<const T extends Record<string, Fields>>(
  table: {
    readonly [R in keyof T]: EndpointSpec<R, T[R]>;
  },
): { readonly [R in keyof T]: Endpoint } {
  const routes: Record<string, Endpoint> = {};
  for (const [route, spec] of Object.entries(table) as [string, EndpointSpec<string, Fields>][]) {
    routes[route] = {
      fields: spec.fields,
      unauthenticated: spec.unauthenticated ?? false,
      sudo: spec.sudo ?? false,
      freeForm: spec.freeForm ?? false,
      only: spec.only,
      fieldsOnly: spec.fieldsOnly as Endpoint['fieldsOnly'],
      exists: spec.exists?.bind(spec) as Endpoint['exists'],
      run: spec.run.bind(spec) as Endpoint['run'],
    };
  }
  return routes as { readonly [R in keyof T]: Endpoint };
}

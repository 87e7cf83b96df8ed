import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { allMethods } from '../../package/conventions/methods.ts';
import { nameOf, playAll, scenarios } from '../../unit/http/failure-sequences.ts';
import type { Build } from './method-calls.ts';
import { exerciseMethods } from './method-workload.ts';

/** Records what each method of the package in `dist` sends and returns, also when attempts fail. */
export async function recordBehaviour(dist: string): Promise<{ methods: unknown; failures: unknown }> {
  const subpaths = ['.', 'engines', 'secrets', 'lifecycle', 'api'];
  const modules = subpaths.map(subpath => import(pathToFileURL(join(dist, subpath, 'index.js')).href));
  const build: Build = Object.assign({}, ...(await Promise.all(modules)));
  const methods = await exerciseMethods(build);
  const missing = allMethods
    .map(({ name }) => name)
    .filter(name => !methods.some(call => call.name === name));
  if (missing.length > 0)
    throw new Error(`test/compat/behaviour/method-workload.ts must also call ${missing.join(', ')}`);
  const failures: Record<string, unknown> = {};
  for (const scenario of scenarios)
    failures[nameOf(scenario)] = await playAll(build.VaultClient, scenario, 3);
  return { methods, failures };
}

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { engineCatalog } from '../../../../src/testing/dispatch/engine-catalog.ts';

/** The routes of a module, as its contract spells them. */
function routesOf(module: string): string[] {
  const text = readFileSync(new URL(`../../../../src/${module}/routes.ts`, import.meta.url), 'utf8');
  return [...text.matchAll(/^ {2}'([A-Z]+ \/[^']+)':/gm)].map(match => match[1] ?? '');
}

describe("the fake's engines", () => {
  const served = new Set(engineCatalog.loaded.flatMap(engine => Object.keys(engine.routes)));

  it.each(['auth', 'secrets'])("serve every route in the package's typed %s operations", module => {
    const routes = routesOf(module);
    expect(routes.length).toBeGreaterThan(15);
    expect(routes.filter(route => !served.has(route))).toEqual([]);
  });
});

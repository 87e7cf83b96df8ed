/**
 * Records what a release sends and returns: `npx tsx test/compat/behaviour/record.ts NAME DIST` writes the folder
 * `NAME` beside this file, from the built package in the folder `DIST`.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { nameOf, playAll, scenarios } from '../../unit/http/failure-sequences.ts';
import type { Build } from './method-calls.ts';
import { tourMethods } from './method-tour.ts';

const [name, dist] = process.argv.slice(2);
if (name === undefined || dist === undefined) throw new Error('usage: record.ts NAME DIST');
const subpaths = ['.', 'engines', 'secrets', 'lifecycle', 'api'];
const modules = subpaths.map(subpath => import(pathToFileURL(resolve(dist, subpath, 'index.js')).href));
const build: Build = Object.assign({}, ...(await Promise.all(modules)));
const folder = new URL(`${name}/`, import.meta.url);
const store = (file: string, value: unknown) =>
  writeFileSync(new URL(file, folder), gzipSync(JSON.stringify(value), { level: 9 }));

mkdirSync(folder, { recursive: true });
store('methods.json.gz', await tourMethods(build));
const failures: Record<string, unknown> = {};
for (const scenario of scenarios) failures[nameOf(scenario)] = await playAll(build.VaultClient, scenario, 3);
store('failures.json.gz', failures);

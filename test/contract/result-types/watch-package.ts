/** This is not part of `setup.ts`, which runs again for each file of a worker and would wrap every method again. */
import { inject } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { ResultWatch } from './result-watch.ts';

export const watch: ResultWatch = new ResultWatch();

const { client, functions } = inject('declared');
watch.watchGroup(VaultClient.prototype, client);
// Vitest lets an export be redefined, as `vi.spyOn` does, and its importers see the change.
for (const method of functions) watch.watchMethod(await import(method.file), method.name, method);

/** Uses the shares in a folder, and writes a heap snapshot there while its client is still alive. */
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { writeHeapSnapshot } from 'node:v8';
import { VaultClient } from '../../../src/client.ts';
import { shareFiles } from '../../../src/node/keys/share-files.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';

const [address = '', token, folder = ''] = process.argv.slice(2);
const vault = new VaultClient({ address, token });
const files = ['0', '1', '2'].map(name => join(folder, name));

const { sealed } = await unsealNode(vault, shareFiles(files));
await setImmediate();
writeHeapSnapshot(join(folder, 'unseal'));
const { proven } = await rehearseShares(vault, shareFiles(files));
await setImmediate();
writeHeapSnapshot(join(folder, 'rehearsal'));
console.log(JSON.stringify({ sealed, proven, nodes: vault.nodes.length }));

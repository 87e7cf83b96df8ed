// Begins to write into the folder or bucket of its argument, and waits to be killed.
import { backupBucket } from '../../../../src/node/bucket/backup-bucket.ts';
import { backupFolder } from '../../../../src/node/files/backup-folder.ts';

const place = JSON.parse(process.argv[2] ?? '');
const store = typeof place === 'string' ? backupFolder(place) : backupBucket(place);
const writing = await store.put('killed').open();
await writing.write(new Uint8Array(6 << 20));
process.stdin.resume().on('end', () => writing.discard(undefined));

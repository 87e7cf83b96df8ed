import { fileSink } from '../../../src/node/files/snapshot-file.ts';

/** Opens a file sink and then stalls, like a long download, until the process is killed. */
const [, , path = ''] = process.argv;
await fileSink(path).open();
process.send?.('open');
setTimeout(() => process.exit(), 60_000);

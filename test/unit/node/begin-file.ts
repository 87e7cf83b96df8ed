import { fileSink } from '../../../src/node/files/snapshot-file.ts';

/** A program that begins to write a file and stands still, as a long download does, until it is killed. */
const [, , path = ''] = process.argv;
await fileSink(path).open();
process.send?.('open');
setTimeout(() => process.exit(), 60_000);

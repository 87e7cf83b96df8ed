import { setFlagsFromString } from 'node:v8';

/**
 * Optimized code accounts for most of the heap's growth over minutes, and is not a leak, so importing this file turns
 * the optimizers off. Heap snapshots at 100 s and 215 s differed by 532 KiB, of which 4 KiB were objects.
 */
for (const flag of ['--no-opt', '--no-maglev', '--no-sparkplug']) setFlagsFromString(flag);

// V8 would drop 2 MiB of unused bytecode during a measurement, which can hide a leak.
setFlagsFromString('--no-flush-bytecode');

// Node also decodes and retains a source map when a stack trace first passes through a module.
process.setSourceMapsEnabled(false);

import { setFlagsFromString } from 'node:v8';

/**
 * What V8 optimizes, and optimizes anew, is most of what a heap gains in minutes, and no leak: snapshots at 100 s and
 * 215 s of a run differed by 532 KiB, of which four were objects. So it does not, in a program that imports this.
 */
for (const flag of ['--no-opt', '--no-maglev', '--no-sparkplug']) setFlagsFromString(flag);

// Nor is the source map that Node decodes and keeps when a stack trace first passes through a module.
process.setSourceMapsEnabled(false);

/**
 * Fails a test during which the package emits a process warning that the test does not expect. A test expects warnings
 * with `captureWarnings` or `allowWarnings` of `process-warnings.ts`, or with a `warning` listener of its own.
 */
import { afterAll, afterEach, beforeEach } from 'vitest';
import { forgetWarnings, guard } from './process-warnings.ts';

// This file runs again for each test file, but the workers are shared.
guard.emitWarning ??= process.emitWarning;
guard.allowed = [];
guard.allowedCodes = undefined;
const listeners = process.listenerCount('warning');
const unexpected: string[] = [];

process.emitWarning = (warning: string | Error, ...rest: unknown[]) => {
  const code = String(Object(rest[0]).code);
  const isOurs = code.startsWith('VAULT_LIFECYCLE_');
  if (!isOurs || process.listenerCount('warning') > listeners)
    Reflect.apply(guard.emitWarning as CallableFunction, process, [warning, ...rest]);
  else if (!guard.allowedCodes?.test(code) && !guard.allowed.some(pattern => pattern.test(String(warning))))
    unexpected.push(String(warning));
};

function check(): void {
  if (unexpected.length > 0)
    throw new Error(`unexpected process warnings:\n${unexpected.splice(0).join('\n')}`);
}

// Otherwise only the first test of a worker would see a warning that is emitted once.
beforeEach(forgetWarnings);
afterEach(check);
afterAll(check);

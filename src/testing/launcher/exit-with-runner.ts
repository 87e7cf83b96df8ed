import { startInterval, stopInterval, unrefTimer } from '../../core/timers.ts';

/**
 * Calls `end` when the `npx` or package script that runs this command has been stopped. Those signal their shell,
 * which dies without forwarding the signal. A server that a script puts in the background with `&` keeps running.
 */
export function endWithRunner(end: () => void): void {
  const lastCommand = /(?:^|&&|;)\s*(?:\w+=\S*\s+)*["']?vault-fake\b(?:[^&]|>&)*$/;
  if (!lastCommand.test(process.env['npm_lifecycle_script'] ?? '')) return;
  const parent = process.ppid;
  const timer = startInterval(() => {
    if (process.ppid === parent) return;
    stopInterval(timer);
    end();
  }, 100);
  unrefTimer(timer);
}

/**
 * Calls `end` when the `npx` or package script that runs this command has been stopped. Those pass a signal to their
 * shell, which dies without passing it on. A server that a script puts in the background with `&` is left running.
 */
export function endWithRunner(end: () => void): void {
  const lastCommand = /(?:^|&&|;)\s*(?:\w+=\S*\s+)*["']?vault-fake\b(?:[^&]|>&)*$/;
  if (!lastCommand.test(process.env['npm_lifecycle_script'] ?? '')) return;
  const parent = process.ppid;
  const timer = setInterval(() => {
    if (process.ppid === parent) return;
    clearInterval(timer);
    end();
  }, 100).unref();
}

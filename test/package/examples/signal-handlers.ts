/** The pages and examples that handle a signal. `test/interop/libraries/shutdown.test.ts` must send SIGTERM to each. */
export const signalHandlers = [
  'docs/backup.md',
  'docs/service.md',
  'examples/02-approle-service.ts',
  'examples/06-tls-service.ts',
  'examples/07-operator.ts',
  'examples/08-load-test.ts',
  'examples/ci-job/with-secrets.ts',
  'examples/kubernetes/main.ts',
  'examples/service/main.ts',
] as const;

/** `test/interop/libraries/command-line.test.ts` sends SIGINT to these. */
export const interruptHandlers = ['docs/logins.md'] as const;

/** The test of its own project sends SIGTERM to each of these. */
export const starterHandlers = ['examples/nestjs/main.ts'] as const;

/** Looks for the signal's name in quotes, because there are many ways to listen for it. */
export function handlesSignal(code: string): boolean {
  return /['"`]SIG(?:TERM|INT|HUP|QUIT|USR2)['"`]/.test(code);
}

export function codeBlocksOf(page: string): string[] {
  return [...page.matchAll(/^( *)```\w*\n(.*?)^\1```$/gms)].map(({ 2: code = '' }) => code);
}

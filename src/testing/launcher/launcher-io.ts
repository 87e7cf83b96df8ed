export type LauncherSignal = 'SIGINT' | 'SIGTERM' | 'SIGHUP' | 'SIGUSR1' | 'SIGUSR2';

/** What the launcher needs of its process, so that tests can replace it. */
export interface LauncherIo {
  readonly env: NodeJS.ProcessEnv;
  /** Resolves with all of the standard input. */
  readonly input: () => Promise<string>;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Resolves with the next of these signals. */
  readonly signal: () => Promise<LauncherSignal>;
}

/** An error after which the launcher exits with 1. It is printed where the server prints it. */
export class LauncherProblem extends Error {
  override readonly name = 'LauncherProblem';
}

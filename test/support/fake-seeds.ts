/** Two fakes of one test need different seeds to be different clusters. Benchmarks use this too, without Vitest. */
export const baseSeed: string = process.env['VAULT_LIFECYCLE_SEED'] ?? '1';

const counts = { file: 0, test: 0 };
let scope: keyof typeof counts = 'file';

export function nextSeed(): string {
  return `${baseSeed} ${scope} ${++counts[scope]}`;
}

export function beginFile(): void {
  counts.file = 0;
  scope = 'file';
}

/** Makes the seeds of a test independent of the tests that ran before. Returns the function that ends the test. */
export function beginTest(): () => void {
  counts.test = 0;
  scope = 'test';
  return () => {
    scope = 'file';
  };
}

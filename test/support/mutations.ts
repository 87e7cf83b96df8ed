import * as fc from 'fast-check';
import { isVaultError } from '../../src/core/errors.ts';

const insertions: readonly string[] = [
  '',
  ...'()[]{}<>"\'\\#:,=.-*+/$ \t\r\n\0\ufeff\u2028\ud800éa0',
  'null',
  '${',
  '<<A\n',
];

/** Generates one of the samples with up to four edits, each of which deletes, inserts or repeats some text. */
export function mutationsOf(samples: readonly string[]): fc.Arbitrary<string> {
  const edit = fc.record({
    position: fc.noBias(fc.nat()),
    length: fc.constantFrom(0, 1, 2, 10, 60, 1000),
    inserted: fc.option(fc.constantFrom(...insertions)),
    times: fc.constantFrom(1, 1, 2, 50),
  });
  return fc
    .tuple(fc.constantFrom(...samples), fc.array(edit, { minLength: 1, maxLength: 4 }))
    .map(([sample, edits]) =>
      edits.reduce((text, { position, length, inserted, times }) => {
        const at = position % (text.length + 1);
        return (
          text.slice(0, at) +
          (inserted ?? text.slice(at, at + length)).repeat(times) +
          text.slice(at + length)
        );
      }, sample),
    );
}

/** Fails unless `read` returns or throws `INVALID_INPUT`. Returns the message of that error, or an empty string. */
export async function expectResultOrTypedError(read: () => unknown): Promise<string> {
  try {
    await read();
    return '';
  } catch (error) {
    if (!isVaultError(error, 'INVALID_INPUT')) throw error;
    return error.message;
  }
}

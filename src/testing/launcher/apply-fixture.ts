import { decodeText } from '../../core/decode-text.ts';
import { isVaultError } from '../../core/errors.ts';
import { parseJson } from '../../core/json.ts';
import type { Fake } from '../api/fake.ts';
import type { SeedFixture } from '../api/seed-state.ts';
import { LauncherProblem } from './launcher-io.ts';
import { readWithinLimit } from './read-within-limit.ts';
import { type ServerOptions, systemError } from './server-options.ts';

/** Four times the size of the largest request that servers accept by default. */
const maxMiB: number = 128;

/** Seeds a fake from the JSON file in `VAULT_FAKE_FIXTURE`, if that is set. */
export async function applyFixture(fake: Pick<Fake, 'seed'>, { fixtureFile }: ServerOptions): Promise<void> {
  if (fixtureFile === undefined) return;
  try {
    await fake.seed(readJson(fixtureFile) as SeedFixture);
  } catch (error) {
    throw isVaultError(error) ? problem(`${fixtureFile}: ${error.message}`) : error;
  }
}

function readJson(file: string): unknown {
  const text = readText(file);
  try {
    return parseJson(text);
  } catch (error) {
    // The parser's message may quote a secret, so only its position is used.
    const position = /at position (\d+)/.exec(String(error))?.[1];
    const line = position === undefined ? '' : `:${text.slice(0, Number(position)).split('\n').length}`;
    throw problem(`${file}${line}: is not valid JSON; check its commas and quotes, and remove any comments`);
  }
}

function readText(file: string): string {
  try {
    const bytes = readWithinLimit(file, maxMiB * 2 ** 20);
    if (bytes !== undefined) return decodeText(bytes, file);
  } catch (error) {
    if (/[{\n]|"\s*:/.test(file))
      throw problem(
        'must be the path of a readable file, but looks like JSON; save it in a file, and name that',
      );
    throw problem(isVaultError(error) ? error.message : systemError('open', file, error));
  }
  throw problem(
    `${file}: is larger than ${maxMiB} MiB; check that this is the right file, or write some of its data after the server has started`,
  );
}

function problem(text: string): LauncherProblem {
  return new LauncherProblem(`vault-fake: VAULT_FAKE_FIXTURE: ${text}`);
}

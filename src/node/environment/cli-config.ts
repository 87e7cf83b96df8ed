import { join } from 'node:path';
import { InvalidInputError } from '../../core/errors.ts';
import { decodeString, HclError, keyOf, parseHcl, valuesOf } from '../../hcl/index.ts';
import { type Environment, readSetting } from './environment.ts';
import { readOptionalText } from './read-optional-text.ts';

/** Returns the `token_helper` in the configuration file of `bao` or `vault`. */
export function configuredTokenHelper(environment: Environment, home: string): string | undefined {
  const setting = readSetting(environment, 'CONFIG_PATH');
  if (setting !== undefined) {
    const path = setting.value.replace(/^~(?=[\\/])/, () => home);
    return helperIn(readOptionalText(path, setting.variable), setting.variable);
  }
  // Each CLI ignores the other's file, so its users may have a directory of that name.
  const inHome = (name: string): string | undefined =>
    helperIn(readOptionalText(join(home, name), `~/${name}`, ['ENOENT', 'EISDIR']), `~/${name}`);
  return inHome('.bao') ?? inHome('.vault');
}

function helperIn(config: string | undefined, where: string): string | undefined {
  if (config === undefined) return undefined;
  const helper = parseHelper(config, where);
  if (helper !== undefined || !config.includes('token_helper')) return helper;
  // In HCL, only an LF ends a comment. So in a file whose lines end in CR, a comment hides all that follows it.
  return parseHelper(config.replaceAll('\r', '\n'), where);
}

function parseHelper(config: string, where: string): string | undefined {
  try {
    const items = parseHcl(config, false);
    const value = valuesOf(items, 'token_helper').at(-1);
    const path = value && decodeString('token_helper', value);
    if (path) return path;
    // Ignoring a misspelled key would put the token in a plaintext file.
    if (items.every(item => keyOf(item, 0) === 'token_helper')) return undefined;
  } catch (error) {
    // The parser's message quotes the file, which may hold a token by mistake. Deep nesting overflows its stack.
    if (!(error instanceof HclError || error instanceof RangeError)) throw error;
  }
  throw new InvalidInputError(where, 'is not a valid CLI configuration; expected token_helper = "/path"');
}

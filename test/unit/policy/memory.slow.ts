import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';

const policy = new URL('../../../src/policy/index.ts', import.meta.url);

/** Repeats a part up to the size limit. */
function fill(
  start: string,
  part: (index: number) => string,
  end: string = '',
  size: number = 1_100_000,
): string {
  let text = start;
  for (let index = 0; text.length + part(index).length + end.length <= size; index++) text += part(index);
  return text + end;
}

const block = (path: string, capability: string): string =>
  `path "${path}"{capabilities=["${capability}"]}\n`;
const name = (index: number): string => index.toString(36);
const mixed = (index: number): string =>
  [...index.toString(2).padStart(15, '0')].join('/').replaceAll('1', '+');

it.each(
  Object.entries({
    'ordinary blocks': () => fill('', n => block(`secret/data/app-${n}`, 'read')),
    'overlapping wildcards': () => fill('', n => block(mixed(n), n % 2 ? 'deny' : 'read')),
    'globs of every length': () =>
      fill('', n => block(`${name(n).padEnd(n % 300, 'a')}*`, n % 2 ? 'deny' : 'list')),
    'deep wildcards': () =>
      fill('', n => block(`${'+/'.repeat(n % 500)}${name(n)}/*`, n % 2 ? 'deny' : 'list')),
    'deep auth paths': () => fill('', n => block(`auth/${n}${'/a'.repeat(500)}`, 'update')),
    'empty blocks': () => fill('', n => `path"${name(n)}*"{}`, '', 745_000),
    'too many empty blocks': () => fill('', () => 'path""{}'),
    'too many copies of a key in JSON': () => fill(`{"path":{"${'a'.repeat(1000)}":[{}`, () => ',{}', ']}}'),
    'a list of objects': () => fill('path "a"{allowed_parameters={a=[', () => '{},', ']}}'),
    'too many nested blocks': () => fill('path "a"{control_group={', () => 'a{}', '}}'),
    'too many deep keys in JSON': () => fill(`${'{"a":'.repeat(40)}{"":{}`, () => ',"":{}', '}'.repeat(41)),
    'rejected blocks': () =>
      fill('', n => `path"${name(n)}"{policy="read" expiration=1 mfa_methods=1}`, '', 1_000_000),
    'a list of numbers': () => fill('path "a"{allowed_parameters={a=[', () => '1,', ']}}'),
    'a list of lists': () => fill('path "a"{allowed_parameters={a=[', () => '[]', ']}}'),
    'a repeated parameter': () => fill('path "a"{allowed_parameters={', () => 'a=[1]', '}}'),
    'a repeated key': () => fill('path "a"{denied_parameters={', () => 'a=1 ', '}}', 1_090_000),
    'nested blocks': () => fill('path "a"{control_group={', () => 'a{}', '}}', 585_000),
    'control group factors': () =>
      fill('path "a"{control_group={', n => `factor "${name(n)}"{}`, '}}', 950_000),
    'unknown keys under a long path': () =>
      fill(`path "${'€'.repeat(1024)}"{control_group={`, n => `k${name(n)}=1 `, '}}', 1_000_000),
    'factors under a repeated capability': () =>
      fill(
        `path "a"{capabilities=[${'"read",'.repeat(50_000)}] control_group={`,
        n => `factor "${name(n)}"{controlled_capabilities=["x"]}`,
        '}}',
      ),
    'comments that a template does not close': () =>
      fill('path "a"{capabilities=["list"] list_scan_response_keys_filter_path="{{', () => '/* ', '}}"}'),
    'quotes that a template does not close': () =>
      fill(
        'path "a"{capabilities=["list"] list_scan_response_keys_filter_path=<<E\n{{"',
        () => '\\"',
        '}}\nE\n}',
      ),
    'many keys': () => fill('path ', () => 'a ', '{}'),
    'a repeated rejection': () => fill(`path "${'a'.repeat(1000)}"{capabilities=[`, () => '"scan",', ']}'),
  }),
)('lintPolicy checks or rejects %s in a heap of 256 MB', (shape, text) => {
  const program = `
    import { readFileSync } from 'node:fs';
    import { lintPolicy } from '${policy}';
    try {
      console.log(lintPolicy(readFileSync(0, 'utf8')).length);
    } catch (error) {
      if (error.code !== 'INVALID_INPUT') throw error;
      console.log(error.message);
    }`;
  const flags = ['--max-old-space-size=256', '--import=tsx', '--input-type=module', '--eval'];
  const { status, stdout } = spawnSync(process.execPath, [...flags, program], {
    input: text(),
    // Quadratic work on these takes many minutes, and the others take seconds.
    timeout: 120_000,
  });
  expect(status).toBe(0);
  expect(String(stdout)).toMatch(shape.startsWith('too many') ? /has too many blocks/ : /^\d+\n$/);
});

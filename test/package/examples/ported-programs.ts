import { readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { blockOf } from './migration-pages.ts';

type Program = ReturnType<typeof blockOf>;

export interface PortedProgram {
  readonly from: string;
  readonly before: Program;
  readonly after: Program;
  readonly prints: string;
}

function fixture(name: string): Program {
  const code = readFileSync(new URL(`fixtures/${name}`, import.meta.url), 'utf8');
  return { language: extname(name).slice(1), code };
}

/** A program for each tool that the migration guides cover, and its port to this package. */
export const portedPrograms: readonly PortedProgram[] = [
  {
    from: 'the CLI',
    before: blockOf('from-cli.md', 'Here is a script'),
    after: blockOf('from-cli.md', 'With this package'),
    prints: 'reports',
  },
  {
    from: 'node-vault',
    before: blockOf('migration.md', 'Here is a program'),
    after: blockOf('migration.md', 'With this package'),
    prints: 'shop\nno mail account',
  },
  {
    from: 'dotenv',
    before: fixture('dotenv-before.js'),
    after: blockOf('migration.md', 'Then replace dotenv'),
    prints: 'orders: hello # world',
  },
  {
    from: 'hashi-vault-js',
    before: fixture('hashi-vault-js-before.js'),
    after: fixture('hashi-vault-js-after.fixture.ts'),
    prints: 'billing, version 2',
  },
  {
    from: 'litehex',
    before: fixture('litehex-before.js'),
    after: fixture('litehex-after.fixture.ts'),
    prints: 'indexer',
  },
  {
    from: 'node-vault-client',
    before: fixture('node-vault-client-before.js'),
    after: fixture('node-vault-client-after.fixture.ts'),
    prints: 'mailer\nsmtp',
  },
];

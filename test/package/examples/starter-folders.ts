import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const examples: string = fileURLToPath(new URL('../../../examples', import.meta.url));

/** The examples that are projects of their own. */
export const starters: readonly string[] = readdirSync(examples).filter(name =>
  existsSync(join(examples, name, 'package.json')),
);

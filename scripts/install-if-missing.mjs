// Lets `npm run demo` and `npm test` work in a fresh clone. Both run from source, so this skips the build.
import { execSync } from 'node:child_process';
import { existsSync } from 'node:fs';

// npm writes this file last, so an interrupted installation is repeated.
if (!existsSync('node_modules/.package-lock.json'))
  execSync('npm ci --include=dev --ignore-scripts', { stdio: 'inherit' });

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { developerHome } from '../../servers/developer-home.ts';
import { lockFolder } from '../../servers/lock-folder.ts';
import { shell, userEnv } from './command.ts';

const system = `${process.platform}-${process.arch}`;
const node = system === 'darwin-arm64' ? `node-bin-${system}` : `node-${system}`;

export type Tool =
  | 'node-26'
  | 'bun'
  | 'deno'
  | 'pnpm'
  | 'yarn-1'
  | 'yarn'
  | 'typescript'
  | 'typescript-oldest'
  | 'esbuild'
  | 'vite'
  | 'webpack'
  | 'rollup'
  | 'next'
  | 'next-14'
  | 'vitest'
  | 'jest'
  | 'jest-29'
  | 'nestjs-11'
  | 'nestjs-12'
  | 'mocha'
  | 'miniflare'
  | 'playwright';

/**
 * The tools that a case can use. Each is installed when it is first needed, because together they take more than a
 * gigabyte.
 */
export const packages: Readonly<Record<Tool, readonly string[]>> = {
  'node-26': [`${node}@26.10.0`],
  bun: ['bun@1.4.4'],
  deno: ['deno@2.9.6'],
  pnpm: ['pnpm@10.34.9'],
  'yarn-1': ['yarn@1.22.22'],
  yarn: ['@yarnpkg/cli-dist@4.18.1'],
  typescript: ['typescript@5.9.3', '@types/node@26.6.13'],
  'typescript-oldest': ['typescript@5.4.2', '@types/node@20.19.43'],
  esbuild: ['esbuild@0.28.2'],
  vite: ['vite@8.4.2'],
  webpack: ['webpack@5.113.0', 'webpack-cli@7.3.1'],
  rollup: ['rollup@4.70.0', '@rollup/plugin-node-resolve@16.0.3'],
  next: ['next@16.5.0', 'react@19.3.1', 'react-dom@19.3.1'],
  'next-14': ['next@14.2.35', 'react@18.3.1', 'react-dom@18.3.1'],
  vitest: ['vitest@5.1.2'],
  jest: [
    'jest@30.5.2',
    '@babel/preset-env@7',
    'ts-jest@29.4.15',
    'typescript@5.9.3',
    '@types/jest@30',
    'msw@2.15.0',
  ],
  'jest-29': [
    'jest@29.7.0',
    '@babel/preset-env@7',
    'jest-environment-jsdom@29.7.0',
    'jest-fixed-jsdom@0.0.9',
  ],
  'nestjs-11': ['@nestjs/cli@11.0.24'],
  'nestjs-12': ['@nestjs/cli@12.0.15'],
  mocha: ['mocha@12.0.3'],
  miniflare: ['miniflare@4.20260730.0'],
  playwright: ['playwright-core@1.65.2'],
};

const cache = join(
  process.env['XDG_CACHE_HOME'] || join(developerHome.HOME, '.cache'),
  'vault-lifecycle-tools',
);

/** Returns a folder outside the checkout whose `node_modules` has the tool. Later runs find it there. */
export async function installTool(tool: Tool): Promise<string> {
  const wanted = packages[tool].join(' ');
  const folder = join(cache, `${tool}-${createHash('sha256').update(wanted).digest('hex').slice(0, 8)}`);
  const complete = join(folder, 'complete');
  mkdirSync(folder, { recursive: true });
  const unlock = await lockFolder(`${folder}.lock`, () => {});
  try {
    if (existsSync(complete)) return folder;
    // npm would mistake the remains of an interrupted run for complete packages.
    rmSync(join(folder, 'node_modules'), { recursive: true, force: true });
    writeFileSync(join(folder, 'package.json'), '{ "private": true }');
    await shell(`npm install --prefer-offline ${wanted}`, folder, { ...userEnv, ...developerHome });
    writeFileSync(complete, '');
    return folder;
  } finally {
    unlock();
  }
}

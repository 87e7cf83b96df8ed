import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  codeBlocksOf,
  handlesSignal,
  interruptHandlers,
  signalHandlers,
  starterHandlers,
} from './signal-handlers.ts';

function filesIn(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules' && !name.startsWith('.'))
    .flatMap(entry => (entry.isDirectory() ? filesIn(`${folder}/${entry.name}`) : `${folder}/${entry.name}`));
}

/** A page counts once for each block with a handler, so that a second one is noticed too. */
function handlersIn(file: string): string[] {
  const text = readFileSync(file, 'utf8');
  const programs = file.endsWith('.md') ? codeBlocksOf(text) : [text];
  return programs.filter(handlesSignal).map(() => file);
}

it('every page and example that handles a signal has a test that sends it', () => {
  const files = ['README.md', ...filesIn('docs'), ...filesIn('examples')].filter(
    file => /\.(?:md|[cm]?[jt]sx?)$/.test(file) && !/\.(?:node-)?test\./.test(file),
  );
  expect(files.flatMap(handlersIn).sort()).toEqual(
    [...signalHandlers, ...interruptHandlers, ...starterHandlers].sort(),
  );
});

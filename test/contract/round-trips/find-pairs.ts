import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const source = fileURLToPath(new URL('../../../src', import.meta.url));

/** Returns the text of every hand-written file of the client. */
export function clientSources(): string[] {
  return readdirSync(source, { recursive: true, encoding: 'utf8' })
    .filter(file => file.endsWith('.ts') && !/^(api|testing)\b/.test(file))
    .map(file => readFileSync(join(source, file), 'utf8'));
}

/**
 * Returns each method or function that writes what another one reads, judged by the `Request:` line of their doc
 * comments. The write has the path of the read, or adds a name or `config` to it.
 */
export function pairedWrites(sources: readonly string[]): string[] {
  const requests = sources.flatMap(documentedRequests);
  const read = new Set(requests.filter(({ verb }) => verb === 'GET').map(({ path }) => path));
  const writes = requests.filter(
    ({ verb, path }) =>
      verb !== 'GET' &&
      [path, path.replace(/\/(\{\}|config)$/, ''), `${path}/id/{}`].some(at => read.has(at)),
  );
  return [...new Set(writes.map(({ method }) => method))].sort();
}

function documentedRequests(text: string): { method: string; verb: string; path: string }[] {
  const documented = /\/\*\*((?:(?!\*\/).)*)\*\/\s+(?:export )?(?:async )?(function )?(\w+)[(<]/gs;
  return [...text.matchAll(documented)].flatMap(({ 1: comment = '', 2: isFunction, 3: name = '', index }) => {
    const owner = [...text.slice(0, index).matchAll(/^(?:export )?(?:class|interface) (\w+)/gm)].at(-1)?.[1];
    const line = /Request: (.*?)(?:Permissions:|$)/s.exec(comment)?.[1] ?? '';
    return [...line.matchAll(/`(GET|POST|PUT|PATCH) (\/[^`?]+)/g)].map(([, verb = '', path = '']) => ({
      method: isFunction ? name : `${owner}.${name}`,
      verb,
      // The first parameter names the engine, whereas the names of the others are arbitrary.
      path: path.replaceAll(/(?<!^\/)\{[^}]+\}/g, '{}'),
    }));
  });
}

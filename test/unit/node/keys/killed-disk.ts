import fileSystem from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';

type Call = (...args: never[]) => Promise<unknown>;
const calls = ['open', 'link', 'rename', 'unlink', 'mkdir', 'rm', 'rmdir', 'readFile'] as const;
const onFile = new Set<PropertyKey>(['write', 'writeFile', 'truncate', 'sync']);

/**
 * Runs `work` as if its process were killed after `limit` file system calls: all later calls fail. Returns the number
 * of attempted calls.
 */
export async function killedAfter(limit: number, work: () => Promise<unknown>): Promise<number> {
  let count = 0;
  const step = (): void => {
    if (++count > limit) throw Object.assign(new Error('killed'), { code: 'KILLED' });
  };
  const real = Object.fromEntries(calls.map(name => [name, fileSystem[name] as unknown as Call]));
  const replaced = calls.map(name => [
    name,
    async (...args: never[]) => {
      step();
      const result = await real[name]?.(...args);
      if (name !== 'open') return result;
      return new Proxy(result as fileSystem.FileHandle, {
        get(file, key) {
          const method = Reflect.get(file, key, file) as Call;
          if (typeof method !== 'function') return method;
          return async (...given: never[]) => {
            if (onFile.has(key)) step();
            return await method.apply(file, given);
          };
        },
      });
    },
  ]);
  Object.assign(fileSystem, Object.fromEntries(replaced));
  syncBuiltinESMExports();
  try {
    await work().catch(() => {});
  } finally {
    Object.assign(fileSystem, real);
    syncBuiltinESMExports();
  }
  return count;
}

import { warnOnce } from '../../core/warn-once.ts';
import type { Call } from '../../http/request/call.ts';
import { mountPrefix } from './mount-prefix.ts';

/**
 * Warns of a change to a KV v2 secret whose name has parts of its API path, as other clients take it. The call succeeds,
 * and leaves the intended secret as it was.
 *
 * @param mountPath - Where the server says that the engine is mounted.
 */
export function warnOfFullPath(mount: string, { params }: Call, mountPath: string | undefined): void {
  if (typeof params?.['path'] !== 'string') return;
  const [name, path] = [bare(mount), bare(params['path']).replace(/^v1\//, '')];
  const repeated = [`${name}/data/`, `${name}/metadata/`].find(start => path.startsWith(start));
  // An engine can be mounted at `team/data` too.
  const engine = mountPath && mountPrefix(name, mountPath);
  const [surplus, folder] =
    (engine && /^(?:data|metadata)(?:\/(.+))?$/.exec(name.slice(engine.length))) || [];
  const move = folder ? `, and begin each path with "${folder}/"` : '';
  const advice = surplus
    ? `the engine is mounted at "${engine}", so pass the mount without "/${surplus}"${move}`
    : repeated && `the path has "${repeated}", which the client adds itself, so leave that out`;
  if (advice)
    warnOnce(`vault.kv ${name}`, `vault.kv("${name}"): this call may change the wrong secret; ${advice}`);
}

function bare(path: string): string {
  return path.replace(/^\/|\/$/g, '');
}

import type { ConnectionOptions } from 'node:tls';

/**
 * Node rejects a wildcard before a single label. The CLIs accept it, and the Helm charts depend on that for
 * `*.vault-internal`. Returns the settings that do so too. A CA that could abuse `*.com` could also sign the exact name.
 */
export function withShortWildcard(settings: ConnectionOptions, host: string): ConnectionOptions {
  const name = (settings.servername || host).toLowerCase();
  const parent = /^[\w-]+\.([\w-]+)$/.exec(name)?.[1];
  if (parent === undefined || settings.checkServerIdentity) return settings;
  return {
    ...settings,
    checkServerIdentity(_host, certificate) {
      // Node escapes a comma inside a name.
      if (certificate.subjectaltname?.toLowerCase().split(', ').includes(`dns:*.${parent}`)) return undefined;
      return process.getBuiltinModule('node:tls').checkServerIdentity(name, certificate);
    },
  };
}

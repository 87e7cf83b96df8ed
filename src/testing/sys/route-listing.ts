import type { Endpoint, RouteTable } from '../endpoint/engine.ts';
import { type FakeFlavor, vaultFlavors } from '../wire/flavor.ts';

const openbao: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6'];

/**
 * Builds routes with the same handler from lines such as `GET POST /sys/x/{name} # vault sudo`. After `#`: the
 * product or flavor that has it, `sudo`, and `open` if it needs no token.
 */
export function readRouteListing(listing: string, run: (route: string) => Endpoint['run']): RouteTable {
  return Object.fromEntries(
    listing
      .split('\n')
      .map(line => line.trim())
      .filter(line => line !== '')
      .flatMap(line => routesOf(line, run)),
  );
}

function routesOf(line: string, run: (route: string) => Endpoint['run']): [string, Endpoint][] {
  const [rule = '', notes = ''] = line.split(' # ');
  const words = rule.split(' ');
  const path = words[words.length - 1] as string;
  const flags = notes.split(' ');
  const only: FakeFlavor[] = [
    ...(flags.includes('openbao') ? openbao : []),
    ...(flags.includes('openbao-2.7') ? (['openbao-2.7'] as const) : []),
    ...(flags.includes('vault-2.0') ? (['vault-2.0'] as const) : []),
    ...(flags.includes('vault') ? vaultFlavors : []),
  ];
  return words.slice(0, -1).map(method => {
    const route = `${method} ${path}`;
    return [
      route,
      {
        fields: {},
        unauthenticated: flags.includes('open'),
        sudo: flags.includes('sudo'),
        freeForm: true,
        only: only.length > 0 ? only : undefined,
        exists: undefined,
        run: run(route),
      },
    ];
  });
}

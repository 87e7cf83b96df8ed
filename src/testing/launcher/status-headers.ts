import type { Facts } from '../wire/flavor.ts';
import { fieldSeconds } from '../wire/go-duration.ts';
import { goDuration } from '../wire/go-time.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { storedToken } from './store-token.ts';

export type StatusHeaders = readonly (readonly [name: string, value: string])[];

/** The headers of `status`: its own, and those of `-header` and `-wrap-ttl`. */
export function statusHeaders(pairs: readonly string[], wrapTtl: string | undefined): StatusHeaders {
  const own: [string, string][] = pairs.map(pair => {
    const [name = '', ...value] = pair.split('=');
    if (name.startsWith('X-Vault-'))
      throw new LauncherProblem(
        `failed to setup Headers[${name}]: Header starting by 'X-Vault-' are for internal usage only`,
      );
    return [canonical(name), value.join('=')];
  });
  return [
    ['X-Vault-Request', 'true'],
    ...own,
    ...(wrapTtl === undefined
      ? []
      : [['X-Vault-Wrap-Ttl', goDuration(fieldSeconds(wrapTtl) * 1000)] as const]),
  ];
}

interface CurlContext {
  readonly insecure: boolean;
  readonly facts: Facts;
  readonly io: LauncherIo;
}

/** The same request as a `curl` command. Real ones print the headers in random order. */
export function curlLine(url: URL, headers: StatusHeaders, { insecure, facts, io }: CurlContext): string {
  const cli = facts.openbao ? 'bao' : 'vault';
  const hasToken = storedToken(facts, io) !== undefined;
  const shown = hasToken ? [...headers, ['X-Vault-Token', `$(${cli} print token)`] as const] : headers;
  const words = [
    'curl',
    ...(insecure ? ['--insecure'] : []),
    ...shown.map(([name, value]) => `-H "${name}: ${value}"`),
    facts.openbao ? `"${url.href}"` : url.href,
  ];
  return words.join(' ');
}

/** Header names as Go writes them: `x-foo` becomes `X-Foo`. */
function canonical(name: string): string {
  return name.toLowerCase().replace(/(?:^|-)[a-z]/g, letter => letter.toUpperCase());
}

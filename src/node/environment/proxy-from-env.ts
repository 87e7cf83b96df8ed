import { type Environment, readSetting, type Setting, warnOfStrayCharacters } from './environment.ts';

/** Finds the proxy for a node's address. */
export type ProxyOf = (address: string) => Setting | undefined;

/**
 * Reads the proxy settings as the Vault and OpenBao CLIs do. The prefixed variables `PROXY_ADDR`, or else
 * `HTTP_PROXY`, apply to every address. Without them, `HTTPS_PROXY` or `HTTP_PROXY` applies according to the
 * scheme, except for loopback addresses and the hosts in `NO_PROXY`.
 */
export function proxyFromEnv(environment: Environment): ProxyOf {
  const own = vaultProxy(environment);
  return own === undefined ? generalProxy(environment) : () => own;
}

/**
 * Reads the proxy settings for GitHub and the cloud providers. Vault's own proxy may be a job's only way out, so
 * it applies to an address that neither a general proxy nor `NO_PROXY` covers.
 */
export function providerProxyFromEnv(environment: Environment): ProxyOf {
  return generalProxy(environment, vaultProxy(environment));
}

export function vaultProxy(environment: Environment): Setting | undefined {
  return readSetting(environment, 'PROXY_ADDR') ?? readSetting(environment, 'HTTP_PROXY');
}

function generalProxy(environment: Environment, fallback?: Setting): ProxyOf {
  const readEitherCase = (name: string): Setting | undefined => {
    const variable = [name, name.toLowerCase()].find(one => environment[one]);
    return variable === undefined ? undefined : { variable, value: environment[variable] as string };
  };
  const proxies = new Map([
    ['https:', readEitherCase('HTTPS_PROXY')],
    ['http:', readEitherCase('HTTP_PROXY')],
  ]);
  const noProxy = readEitherCase('NO_PROXY');
  if (noProxy !== undefined && [...proxies.values(), fallback].some(Boolean)) {
    const value = noProxy.value.replaceAll(/\s/g, '');
    warnOfStrayCharacters({ ...noProxy, value }, 'some of its hosts are reached through the proxy');
  }
  const exceptions = (noProxy?.value ?? '')
    .toLowerCase()
    .split(',')
    .map(entry => entry.trim());
  return address => {
    const { protocol, hostname, port } = new URL(address);
    const host = hostname.replace(/^\[|\]$/g, '').replace(/\.$/, '');
    const proxy = proxies.get(protocol) ?? fallback;
    if (proxy === undefined || (proxy !== fallback && isLoopback(host))) return undefined;
    const target = { host, port: port || (protocol === 'https:' ? '443' : '80') };
    return exceptions.some(entry => matchesNoProxy(entry, target)) ? undefined : proxy;
  };
}

/**
 * Returns whether an entry of `NO_PROXY` matches a host. An entry is `*`, a CIDR range, an IP address or a
 * domain. The last two may have a port.
 */
function matchesNoProxy(
  entry: string,
  { host, port }: { readonly host: string; readonly port: string },
): boolean {
  if (entry === '' || entry === '*') return entry === '*';
  const { BlockList, isIP } = process.getBuiltinModule('node:net');
  const [network = '', bits] = entry.split('/');
  if (bits !== undefined) {
    const list = new BlockList();
    const family = (address: string): 'ipv4' | 'ipv6' => (isIP(address) === 6 ? 'ipv6' : 'ipv4');
    if (isIP(network) === 0 || isIP(host) === 0 || !/^\d+$/.test(bits)) return false;
    if (Number(bits) > (isIP(network) === 6 ? 128 : 32)) return false;
    list.addSubnet(network, Number(bits), family(network));
    return list.check(host, family(host));
  }
  const [, name = '', only] =
    isIP(entry) === 6 ? ['', entry] : (/^\[?(.*?)\]?(?::(\d+))?$/.exec(entry) ?? []);
  if (only !== undefined && only !== port) return false;
  if (isIP(name) !== 0 || isIP(host) !== 0) return name === host;
  const domain = name.replace(/^\*?\./, '');
  return host.endsWith(`.${domain}`) || (domain === name && host === domain);
}

function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127\.[\d.]+$/.test(host);
}

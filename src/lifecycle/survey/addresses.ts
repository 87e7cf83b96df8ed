import { hostOf } from '../../cluster/host-and-port.ts';

export function isLoopback(address: string): boolean {
  return /^(?:localhost|127(?:\.\d+){3}|\[[0:]+:0*1\])$/.test(hostOf(address));
}

/**
 * Whether an address is `0.0.0.0`, `[::]` or only a port. A server can listen on such an address, but other
 * hosts cannot connect to it.
 */
export function isUnspecified(address: string): boolean {
  return address !== '' && /^(?:[0.]*|\[[0:]+\])$/.test(hostOf(address));
}

/**
 * Whether these networks add up to the size of the whole IPv4 or IPv6 address space, as `0.0.0.0/1` and
 * `128.0.0.0/1` do.
 */
export function coversAllAddresses(networks: readonly string[]): boolean {
  const share = (isV6: boolean): number =>
    [...new Set(networks)]
      .filter(network => network.includes(':') === isV6)
      .reduce((sum, network) => sum + 2 ** -Number(network.split('/')[1] ?? 128), 0);
  return share(false) >= 1 || share(true) >= 1;
}

import type { Environment } from '../environment/environment.ts';

export function isAwsRegion(name: string): boolean {
  return /^[a-z]+(?:-[a-z]+)+-\d+$/.test(name);
}

/** Returns the endpoint of STS in a region, or the global one. */
export function stsAddressOf(region: string | undefined): string {
  if (region === undefined) return 'https://sts.amazonaws.com';
  return `https://sts.${region}.${awsDomainOf(region)}`;
}

export function awsDomainOf(region: string): string {
  if (region.startsWith('eusc-')) return 'amazonaws.eu';
  return region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com';
}

/**
 * Returns the STS endpoint that the pod's environment specifies. In a private network, it is often the only
 * reachable one.
 */
export function stsAddressOfPod(environment: Environment): string | undefined {
  if (environment['AWS_ENDPOINT_URL_STS']) return environment['AWS_ENDPOINT_URL_STS'];
  if (environment['AWS_STS_REGIONAL_ENDPOINTS'] === 'legacy') return undefined;
  const region = environment['AWS_REGION'] || environment['AWS_DEFAULT_REGION'] || '';
  return isAwsRegion(region) ? stsAddressOf(region) : undefined;
}

import type { AwsMethodOptions, AzureMethodOptions, GcpMethodOptions } from '../../../../src/node/index.ts';

/** The compiler requires every address, so that no test can reach the default address of a real cloud. */
type AllAddresses<Options> = Readonly<Record<Extract<keyof Options, `${string}Address`>, string>> & {
  readonly role: string;
  readonly environment: Readonly<Record<string, string>>;
};

export interface StandInOptions {
  readonly aws: AllAddresses<AwsMethodOptions>;
  readonly gcp: AllAddresses<GcpMethodOptions>;
  readonly azure: AllAddresses<AzureMethodOptions>;
}

/** Returns options for each cloud's login that replace every default address and the environment. */
export function standInOptions(address: string): StandInOptions {
  const common = { role: 'app', environment: {}, metadataAddress: address };
  return {
    aws: { ...common, containerAddress: address, stsAddress: address },
    gcp: { ...common, iamAddress: address },
    azure: { ...common, authorityAddress: address },
  };
}

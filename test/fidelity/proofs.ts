import { cloudIssuer, googleKey, machineClaims } from '../support/logins/cloud-stand-ins.ts';

const { gcp, azure } = machineClaims;

/** The claims of each token, and the seconds until it expires. */
const tokens: Readonly<Record<string, readonly [object, number]>> = {
  gcpAccount: [{ ...gcp, google: undefined }, 600],
  gcpExpired: [gcp, -600],
  gcpMachine: [gcp, 3600],
  azureMachine: [azure, 3600],
  azureExpired: [{ ...azure, exp: 1_600_000_000 }, 0],
  azureElsewhere: [{ ...azure, aud: 'other' }, 3600],
};

export const proofNames: readonly string[] = ['googleKey', ...Object.keys(tokens)];

/**
 * Returns the variables of a scenario on `dev-full`. Google's tokens expire within an hour, so no file can hold them.
 */
export function proofsAt(nowMs: number): ReadonlyMap<string, string> {
  const proofs = new Map([['googleKey', googleKey]]);
  for (const [name, [claims, seconds]] of Object.entries(tokens))
    proofs.set(name, cloudIssuer.sign({ exp: Math.floor(nowMs / 1000) + seconds, ...claims }));
  return proofs;
}

import type { VaultClient } from '../../client.ts';
import type { Envelope } from '../../core/envelope.ts';
import { VaultError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import type { Call } from '../../http/call.ts';
import type { Grant } from '../../renewal/state.ts';
import type { CertificateVersion } from './certificate-types.ts';
import type { IssuedCertificate } from './pki-types.ts';

export interface IssuedVersion {
  readonly version: CertificateVersion;
  readonly grant: Grant;
  readonly warnings: readonly string[];
  /** The server revokes it together with the token that asked for it. */
  readonly leased: boolean;
}

/** Keeps a wrong clock from causing a flood of requests. */
const shortestLifeMs = 1000;

/** Asks for one certificate, and works out how long it lasts. */
export async function issueVersion(vault: VaultClient, call: Call): Promise<IssuedVersion> {
  // The state machine repeats attempts. The client's own delays would come on top.
  const reply = await vault.send({ ...call, retryWaits: false });
  const { data, warnings, lease_id } = reply.body as Envelope<IssuedCertificate>;
  const expiresAt = new Date(Number(data.expiration) * 1000);
  // Peers judge it by their own clocks, so go by the one that is further ahead: ours or the server's.
  const leftMs =
    expiresAt.getTime() - Math.max(vault.clock.nowMs(), Date.parse(reply.header('date') ?? '') || 0);
  if (!(leftMs > 0)) {
    throw new VaultError(
      'PROTOCOL',
      `${call.route}: the new certificate has already expired; compare the clocks of this machine and the server`,
    );
  }
  const ca = `${(data.ca_chain ?? [data.issuing_ca]).join('\n')}\n`;
  return {
    version: {
      cert: `${data.certificate}\n${ca}`,
      key: new Secret(`${data.private_key}\n`),
      ca,
      serialNumber: data.serial_number,
      expiresAt,
    },
    // To the machine it is a batch token: it cannot be extended or looked up, only replaced.
    grant: {
      sentMs: vault.clock.monotonicMs(),
      ttlMs: Math.max(leftMs, shortestLifeMs),
      renewable: false,
      uses: undefined,
      batch: true,
      replaceable: true,
    },
    warnings: warnings ?? [],
    leased: Boolean(lease_id),
  };
}

import type { VaultClient } from '../../client.ts';
import type { Envelope } from '../../core/envelope.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { Secret } from '../../core/secret.ts';
import { describeRequest } from '../../http/errors/describe-request.ts';
import { isBlocked } from '../../http/ignore-failure.ts';
import { uncached } from '../../http/request/uncached.ts';
import type { ElapsedTime } from '../../renewal/elapsed-time.ts';
import type { CertificateVersion } from './certificate-types.ts';
import { certificateWarnings } from './certificate-warnings.ts';
import { limitingAuthority, presentedChain } from './chain.ts';
import type { IssueCall } from './issue-call.ts';
import type { IssuedCertificate, PkiRequest } from './pki-types.ts';
import type { CertificateFields } from './read-certificate.ts';

export interface IssuedVersion {
  readonly version: CertificateVersion & { readonly warnings: readonly string[] };
  /** When the certificate was requested, and when it expires, on the clock of `ElapsedTime`. */
  readonly sentMs: number;
  readonly expiresMs: number;
  /** Set if a CA in its chain expires soon. */
  readonly expiring: { readonly name: string; readonly expiresAt: Date } | undefined;
  /** Whether it has a lease, so that the server revokes it together with the token that requested it. */
  readonly leased: boolean;
}

/** Thirty days. */
const noticeMs = 2_592_000_000;

/** Requests one certificate, and calculates when it expires. */
export async function issueVersion(
  vault: VaultClient,
  call: IssueCall,
  time: ElapsedTime,
): Promise<IssuedVersion> {
  const sentMs = time.nowMs();
  const reply = await sendWithinIssuer(vault, call);
  const { data, warnings, lease_id } = reply.body as Envelope<IssuedCertificate>;
  const chain = data.ca_chain ?? [data.issuing_ca];
  const authority = limitingAuthority(data.certificate, chain);
  const leafExpiresMs = Number(data.expiration) * 1000;
  const expiresMs = Math.min(leafExpiresMs, authority?.notAfterMs ?? leafExpiresMs);
  // Peers check the expiry with their own clocks, so this uses the later of our time and the server's.
  const ourMs = vault.clock.nowMs();
  const serverMs = Date.parse(reply.header('date') ?? '') || 0;
  const nowMs = Math.max(ourMs, serverMs);
  if (!(expiresMs > nowMs)) throw expiredError(call, authority, serverMs || ourMs);
  const roundedOffMs = serverMs > ourMs ? 1000 : 0; // The `Date` header has whole seconds.
  const expiresSoon = authority !== undefined && isNearExpiry(authority, leafExpiresMs - nowMs, nowMs);
  return {
    version: {
      cert: asFile([data.certificate, ...presentedChain(chain, nowMs)]),
      key: new Secret(asFile([data.private_key])),
      ca: asFile(chain),
      serialNumber: data.serial_number,
      expiresAt: new Date(expiresMs),
      warnings: [
        ...certificateWarnings(call.body, data.certificate, warnings),
        ...(expiresSoon ? [describeExpiry(authority, 'expires')] : []),
      ],
    },
    sentMs,
    expiresMs: expiresMs + Math.min(time.nowMs() - ourMs, sentMs - serverMs - roundedOffMs),
    expiring: expiresSoon
      ? { name: authority.commonName, expiresAt: new Date(authority.notAfterMs) }
      : undefined,
    leased: Boolean(lease_id),
  };
}

/**
 * Sends the request. Servers reject a certificate that would outlive its issuer, in which case this requests
 * the issuer's remaining lifetime.
 */
async function sendWithinIssuer(vault: VaultClient, call: IssueCall): ReturnType<VaultClient['send']> {
  // The state machine retries with its own backoff, to which the client's delays would be added.
  const send = (end?: PkiRequest) =>
    vault.send(uncached({ ...call, body: { ...call.body, ...end }, retryWaits: false }));
  try {
    return await send();
  } catch (error) {
    if (!isVaultError(error, 'INVALID_REQUEST')) throw error;
    const not_after = /expiration of the CA certificate at (\S+Z)/.exec(error.message)?.[1];
    const leftMs = Date.parse(not_after ?? '') - vault.clock.nowMs();
    if (!(leftMs > 0)) throw error;
    return await send({ ttl: undefined, not_after }).catch((second: unknown) => {
      if (!isVaultError(second, 'INVALID_REQUEST') && !isBlocked(second)) throw second;
      // A role, a policy or a gateway can forbid `not_after`. A TTL is used instead, with a margin for clock
      // skew.
      return send({ ttl: Math.ceil((leftMs * 0.9) / 1000) });
    });
  }
}

/**
 * Whether a CA is in its last 30 days or, if it is short-lived, in the last third of its lifetime. The notice
 * period is at least twice the lifetime of the certificate.
 */
function isNearExpiry(
  { notBeforeMs, notAfterMs }: CertificateFields,
  lifetimeMs: number,
  nowMs: number,
): boolean {
  return notAfterMs - nowMs <= Math.max(Math.min(noticeMs, (notAfterMs - notBeforeMs) / 3), 2 * lifetimeMs);
}

function expiredError(call: IssueCall, authority: CertificateFields | undefined, nowMs: number): VaultError {
  const problem =
    authority !== undefined && authority.notAfterMs <= nowMs
      ? describeExpiry(authority, 'expired')
      : 'the new certificate has already expired; compare the clocks of this machine and the server';
  return new VaultError('PROTOCOL', `${describeRequest(call)}: ${problem}`);
}

function describeExpiry({ commonName, notAfterMs }: CertificateFields, verb: 'expires' | 'expired'): string {
  const at = new Date(notAfterMs).toISOString();
  return `the authority "${commonName}" ${verb} at ${at}; replace it, or import its new certificate into the engine`;
}

function asFile(blocks: readonly string[]): string {
  return `${blocks.join('\n')}\n`;
}

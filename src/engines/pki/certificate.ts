import { checkTimeLimit } from '../../core/check-number.ts';
import { InvalidInputError, VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { abortedError } from '../../core/on-abort.ts';
import { waitAtMost } from '../../core/wait.ts';
import type { Session } from '../../session/session.ts';
import type { CertificateOptions, RenewingCertificate } from './certificate-types.ts';
import { LiveCertificate } from './live-certificate.ts';

const outages: readonly VaultErrorCode[] = [
  'SEALED',
  'NAMESPACE_SEALED',
  'NO_ACTIVE_NODE',
  'NETWORK',
  'TIMEOUT',
  'SESSION_EXPIRED',
];

/**
 * Returns a certificate that renews itself. After about two thirds of its lifetime it is replaced by a new one with a
 * new key. While the server is away, the old one stays in use and attempts go on. Renewals end with the session, and
 * do not keep the process alive.
 *
 * Wire: `POST /{pki}/issue/{role}`. Token: update. Retried: yes; after a lost answer, the server has one certificate
 * whose key nobody holds.
 *
 * @throws the server's refusal of the first certificate at once, and the last error of an outage after `openWithinMs`.
 * @example
 * ```ts
 * const tls = await certificate(session, { role: 'web', request: { common_name: 'app.example.com', ttl: '24h' } });
 * httpsServer(tls, {}, (_request, response) => response.end('hello')).listen(8443);
 * ```
 */
export async function certificate(
  session: Session,
  options: CertificateOptions,
): Promise<RenewingCertificate> {
  checkArguments(session, options);
  const { signal, openWithinMs = 30_000 } = options;
  checkTimeLimit('openWithinMs', openWithinMs);
  const live = new LiveCertificate(session, options);
  let last: VaultError | undefined;
  try {
    const first = live.obtain(error => {
      last = error;
      return error.retryable || outages.includes(error.code);
    }, signal);
    if (await waitAtMost(openWithinMs, first, { clock: session.vault.clock })) return live;
    throw (
      last ??
      new VaultError('TIMEOUT', `certificate: no answer within ${openWithinMs} ms`, { retryable: true })
    );
  } catch (error) {
    live.close();
    throw signal?.aborted ? abortedError(signal, 'certificate') : error;
  }
}

function checkArguments(session: Session, options: CertificateOptions): void {
  if (typeof session?.hold !== 'function') {
    throw new InvalidInputError('session', 'must come from openSession; with a client, use pki(vault).issue');
  }
  if (typeof options?.role !== 'string')
    throw new InvalidInputError('role', 'must be the name of a PKI role');
  for (const name of ['format', 'not_after']) {
    if (Object(options.request)[name] === undefined) continue;
    throw new InvalidInputError(
      `request.${name}`,
      'cannot be set for a certificate that renews itself; leave it out',
    );
  }
}

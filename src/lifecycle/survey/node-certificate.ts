import { notAsked, type Seen } from './seen.ts';
import type { NodeCertificate } from './types/node.ts';

/** The result of Node's `getPeerCertificate()`. */
interface PeerCertificate {
  readonly subject?: object;
  readonly issuer?: object;
  readonly subjectaltname?: string;
  readonly valid_to?: string;
  readonly fingerprint256?: string;
}

export function nodeCertificate(peerCertificate: unknown): Seen<NodeCertificate> {
  const {
    subject,
    issuer,
    subjectaltname = '',
    valid_to = '',
    fingerprint256,
  } = (peerCertificate ?? {}) as PeerCertificate;
  const expiresMs = Date.parse(valid_to);
  if (fingerprint256 === undefined || Number.isNaN(expiresMs))
    return notAsked("the client's transport does not show certificates; the default transport on Node does");
  return {
    value: {
      subject: nameOf(subject),
      issuer: nameOf(issuer),
      names: subjectaltname.split(', ').flatMap(name => /^(?:DNS|IP Address):(.+)/.exec(name)?.[1] ?? []),
      notAfter: new Date(expiresMs).toISOString(),
      fingerprint: fingerprint256,
    },
  };
}

function nameOf(parts: object | undefined): string {
  return Object.entries(parts ?? {})
    .map(([kind, value]) => `${kind}=${value}`)
    .join(', ');
}

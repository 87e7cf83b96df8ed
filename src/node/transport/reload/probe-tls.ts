import { backgroundController } from '../../../core/background.ts';
import {
  isTlsFailure,
  type Transport,
  type TransportRequest,
  transportErrorCode,
} from '../../../http/transport.ts';

export const probeTimeoutMs = 10_000;

type ProbeOutcome = 'works' | 'unreachable' | { readonly rejection: string };

/**
 * Checks whether the server of `request` works with other TLS settings. A handshake is not enough, because TLS 1.3
 * rejects a client certificate only afterwards. The caller's own request is not risked, because it may be a write.
 */
export async function probeTls(
  candidate: Transport,
  current: Transport,
  request: TransportRequest,
): Promise<ProbeOutcome> {
  try {
    const status = await statusThrough(candidate, request);
    if (status < 400) return 'works';
    // A gateway may block this path for everyone, so only a difference counts.
    const before = await statusThrough(current, request).catch(() => status);
    // nginx responds with 400 to a wrong certificate, before it looks at the path.
    const isWorse = before < 400 || (status === 400 && before !== 400);
    return isWorse ? { rejection: `status ${status}` } : 'works';
  } catch (error) {
    const code = transportErrorCode(error) ?? '';
    // Some servers reject a certificate by closing the connection.
    return isTlsFailure(error) || /ALERT|ECONNRESET|EPIPE|EPROTO/.test(code)
      ? { rejection: code }
      : 'unreachable';
  }
}

async function statusThrough(transport: Transport, { origin, headers }: TransportRequest): Promise<number> {
  // A gateway needs its headers, but the probe needs no token or namespace.
  const kept = Object.entries(headers).filter(([name]) => !/^(?:content-|x-vault-(?!request$))/i.test(name));
  const response = await transport({
    method: 'GET',
    origin,
    path: '/v1/sys/seal-status',
    headers: Object.fromEntries(kept),
    signal: backgroundController().signal,
    streams: false,
    skipsQueue: true,
    timeoutMs: probeTimeoutMs,
    totalTimeoutMs: probeTimeoutMs,
    maxTextBytes: 1 << 20,
  });
  await response.text();
  return response.status;
}

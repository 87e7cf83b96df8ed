import { globalState } from '../core/global-state.ts';
import type { AnyTlsOptions, Transport } from './transport.ts';

type OpenTransport = (tls: AnyTlsOptions | undefined) => Transport;

/**
 * The fields with which `fromEnv` asks for the system's CAs, each with the function that replaces the default
 * transport. `fromEnv` supplies that function, so that other programs do not bundle it.
 */
export const defaultTransports: Map<string, OpenTransport> = /* @__PURE__ */ globalState(
  'default-transports-by-field',
  new Map(),
);

/** Returns the function that a field of these options selects. After a merge, the last such field counts. */
export function defaultTransportOf(options: object): OpenTransport | undefined {
  let open: OpenTransport | undefined;
  for (const field in options) open = defaultTransports.get(field) ?? open;
  return open;
}

import type { OptionTable } from '../core/options/table.ts';
import type { AnyTlsOptions } from './transport.ts';

export const tlsOptions: OptionTable<AnyTlsOptions> = {
  ca: 'value',
  cert: 'value',
  key: 'value',
  servername: 'value',
  insecureSkipVerify: 'strict flag',
  systemContext: 'undeclared',
  // `warnOfTlsOptions` reports these TLS options of Node, unless their value changes nothing.
  rejectUnauthorized: 'undeclared',
  checkServerIdentity: 'undeclared',
  pfx: 'undeclared',
  secureContext: 'undeclared',
};

import { type CorsConfig, corsKey } from '../cluster/cors.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { RouteTable } from '../endpoint/engine.ts';
import { multiErrorResponse } from '../wire/server-error.ts';

/** Headers that scripts in a browser may always send, in each product's order. */
const openbaoHeaders = [
  'Content-Type',
  'Authorization',
  'X-Vault-Token',
  'X-Vault-MFA',
  'X-Vault-No-Request-Forwarding',
  'X-Vault-Wrap-Format',
  'X-Vault-Wrap-TTL',
  'X-Requested-With',
  'X-Vault-AWS-IAM-Server-ID',
  'X-Vault-Policy-Override',
];
const vaultHeaders = [
  'Content-Type',
  'X-Requested-With',
  'X-Vault-AWS-IAM-Server-ID',
  'X-Vault-MFA',
  'X-Vault-No-Request-Forwarding',
  'X-Vault-Wrap-Format',
  'X-Vault-Wrap-TTL',
  'X-Vault-Policy-Override',
  'Authorization',
  'X-Vault-Token',
];

const routes = endpoints({
  'GET /sys/config/cors': {
    fields: {},
    sudo: true,
    run({ core }) {
      const config = core.root.get<CorsConfig>(corsKey);
      if (config === undefined) return { data: { enabled: false }, onTop: true };
      const { allowed_origins, allowed_headers } = config;
      return {
        data: {
          enabled: true,
          allowed_origins,
          allowed_headers,
          ...(core.facts.openbao && { allow_credentials: false }),
        },
        onTop: true,
      };
    },
  },
  'POST /sys/config/cors': {
    // `enable` is ignored.
    fields: { enable: 'bool', allowed_origins: 'comma-strings', allowed_headers: 'comma-strings' },
    sudo: true,
    run({ core, input }) {
      const { allowed_origins = [], allowed_headers = [] } = input;
      if (allowed_origins.length === 0)
        throw multiErrorResponse('at least one origin or the wildcard must be provided');
      if (allowed_origins.includes('*') && allowed_origins.length > 1)
        throw multiErrorResponse("to allow all origins the '*' must be the only value for allowed_origins");
      const always = core.facts.openbao ? openbaoHeaders : vaultHeaders;
      core.root.put(corsKey, { allowed_origins, allowed_headers: [...always, ...allowed_headers] });
      return undefined;
    },
  },
  'DELETE /sys/config/cors': {
    fields: {},
    sudo: true,
    run({ core }) {
      core.root.delete(corsKey);
      return undefined;
    },
  },
});

/** Which web pages may call the server. `cluster/cors.ts` applies the rules. */
export const corsRoutes: RouteTable = routes;

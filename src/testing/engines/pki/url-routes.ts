import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import { requireDefaults, withZeroes } from '../../engine-parts/settings.ts';
import type { Storage } from '../../storage/storage.ts';
import type { Facts } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { urlProblem } from '../../wire/url-problem.ts';
import { type Issuer, type Urls, urlExtensions } from './issuers.ts';

const fields = {
  issuing_certificates: 'comma-strings',
  crl_distribution_points: 'comma-strings',
  delta_crl_distribution_points: 'comma-strings',
  ocsp_servers: 'comma-strings',
  enable_templating: 'bool',
} as const;

/** OpenBao requires a scheme and a host. Vault also accepts `host:port`, and the absolute path of a file. */
function isUrl(text: string, { openbao }: Facts): boolean {
  if (/\{\{(issuer_id|cluster_path|cluster_aia_path)\}\}/.test(text)) return false;
  if (openbao) return !urlProblem(text) && /^[^:/]+:\/\/[^/]/.test(text);
  const url = text.includes(':') && !text.includes('://') ? `http://${text}` : text;
  const [, host, path = ''] = /^(?:[^:/]+:\/\/|(?=\/))([^/?#]*)([^?#]*)/.exec(url) ?? [];
  if (host === undefined || host.startsWith('.') || text.length <= 3 || urlProblem(url)) return false;
  return host !== '' || path === '' || path.includes('.');
}

export function checkUrls(input: JsonObject, facts: Facts): void {
  for (const [name, urls] of Object.entries(input)) {
    const wrong = Array.isArray(urls) ? urls.find(url => !isUrl(url, facts)) : undefined;
    // Servers overlook an empty item.
    if (wrong)
      throw errorResponse(
        `invalid URL found in Authority Information Access (AIA) parameter ${name}: ${wrong}`,
      );
  }
}

/** The warnings that servers return for each new CA until `config/urls` is written. */
export function urlWarnings(storage: Storage, issuer?: Issuer): string[] {
  if (urlExtensions(storage, issuer).length > 0) return [];
  return [
    "This mount hasn't configured any authority information access (AIA) fields; this may make it harder for systems to find missing certificates in the chain or to validate revocation status of certificates. Consider updating /config/urls or the newly generated issuer with this information.",
  ];
}

export const urlRoutes: RouteTable = endpoints({
  'GET /{+pki}/config/urls': {
    fields: {},
    run: ({ storage }) => ({ data: withZeroes(fields, storage.get<Urls>('urls') ?? {}) }),
  },
  'POST /{+pki}/config/urls': {
    fields,
    run(call) {
      requireDefaults(call, call.input, { enable_templating: false, delta_crl_distribution_points: [] });
      checkUrls(call.input, call.core.facts);
      const data = withZeroes(fields, { ...call.storage.get<Urls>('urls'), ...call.input });
      call.storage.put('urls', data);
      return { data };
    },
  },
});

import type { IssuedCertificate } from '../../../servers/index.ts';
import {
  type HttpStandIn,
  type SeenRequest,
  type StandInResponse,
  startHttpStandIn,
} from '../../../support/logins/http-stand-in.ts';

export type Labels = Record<string, string>;

/** Starts the parts of the Kubernetes API that service registration and `kubernetesKeyStore` use. */
export function startApiStandIn(
  certificate: IssuedCertificate,
  labelsOf: (pod: string) => Labels | undefined,
): Promise<HttpStandIn> {
  const secrets = new Map<string, object>();
  return startHttpStandIn(request => {
    const [, kind, name = ''] =
      /^\/api\/v1\/namespaces\/vault\/(pods|secrets)\/?(.*)/.exec(request.url.pathname) ?? [];
    if (kind === 'secrets') return serveSecret(request, secrets, name);
    const labels = kind === 'pods' ? labelsOf(name) : undefined;
    if (labels === undefined) return [404, {}];
    const patches: { path: string; value: string }[] =
      request.method === 'PATCH' ? JSON.parse(request.body) : [];
    for (const { path, value } of patches) labels[path.replace('/metadata/labels/', '')] = value;
    return [200, { metadata: { name, labels } }];
  }, certificate);
}

function serveSecret(
  { method, url, body }: SeenRequest,
  secrets: Map<string, object>,
  name: string,
): StandInResponse {
  if (method === 'POST') {
    const secret = JSON.parse(body);
    if (secrets.has(secret.metadata.name)) return [409, { kind: 'Status' }];
    if (!url.searchParams.has('dryRun')) secrets.set(secret.metadata.name, secret);
    return [201, secret];
  }
  if (!secrets.has(name)) return [404, { kind: 'Status', details: { kind: 'secrets', name } }];
  if (method === 'PATCH') secrets.set(name, { ...secrets.get(name), ...JSON.parse(body) });
  return [200, secrets.get(name)];
}

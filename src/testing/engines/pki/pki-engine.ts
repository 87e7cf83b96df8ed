import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine } from '../../endpoint/engine.ts';
import { unsupportedRoute } from '../../engine-parts/settings.ts';
import { authorityRoutes } from './authority-routes.ts';
import { certificateRoutes } from './certificate-routes.ts';
import { importRoutes } from './import-issuers.ts';
import { issueRoutes } from './issue-routes.ts';
import { issuerRoutes } from './issuer-routes.ts';
import { roleRoutes } from './pki-role.ts';
import { revokeCertificate } from './revocation.ts';
import { tidyRoutes } from './tidy-routes.ts';
import { urlRoutes } from './url-routes.ts';

/** Servers serve these paths without a token, so a 403 would hide that the fake does not support them. */
const publicPaths = [
  'issuer/{+path}',
  'cert/{serial}/{+path}',
  'crl/{+path}',
  'ocsp',
  'ocsp/{+path}',
  'acme/{+path}',
];
const unsupported = { fields: {}, unauthenticated: true, run: unsupportedRoute };
const unsupportedRoutes = endpoints<Record<string, Record<never, never>>>(
  Object.fromEntries(publicPaths.map(path => [`LIST /{+pki}/${path}`, unsupported])),
);

/** Issues, signs and revokes X.509 certificates. */
export const pkiEngine: Engine = {
  type: 'pki',
  class: 'secret',
  routes: {
    ...authorityRoutes,
    ...importRoutes,
    ...issuerRoutes,
    ...tidyRoutes,
    ...urlRoutes,
    ...roleRoutes,
    ...issueRoutes,
    ...certificateRoutes,
    ...unsupportedRoutes,
  },
  unmatched: unsupportedRoute,
  leaseRevoked(lease, { storage, core, mount }) {
    // Servers skip the revocation for a mount that is being disabled, and so also for one that is being moved.
    if (mount.tainted) return;
    const pem = storage.get<string>(`certs/${lease.internal?.['serial']}`);
    if (pem !== undefined) revokeCertificate(storage, pem, core.now());
  },
};

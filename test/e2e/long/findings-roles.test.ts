/** `VAULT_LIFECYCLE_TRIALS` sets the number of mounts of each type. Each has ten roles. */
import { afterAll, beforeAll, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { startKubernetes } from '../../support/logins/kubernetes-stand-in.ts';
import {
  appRoleMethod,
  compareLoginRoles,
  compareTokenRoles,
  jwtMethod,
  writePolicies,
} from '../../unit/lifecycle/survey/random-roles.ts';
import {
  lastingAuthority,
  type SurveyedServers,
  startSurveyed,
} from '../../unit/lifecycle/survey/surveyed-servers.ts';

const mounts = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 8);

describeOnServers('auditCluster findings for randomly generated roles', flavor => {
  const authority = lastingAuthority();
  let servers: SurveyedServers;
  let root: VaultClient;
  beforeAll(async () => {
    servers = await startSurveyed(flavor, {
      tls: authority,
      extra: 'default_lease_ttl = "30h"\nmax_lease_ttl = "900h"',
    });
    const { certificatePem: cert, keyPem: key } = authority.issue();
    const tls = { ca: authority.caPem, cert, key };
    root = new VaultClient({ address: servers.cluster.first.address, token: servers.rootToken, tls });
    await writePolicies(root);
  });
  afterAll(() => servers?.cluster.stop());

  it('TOK-4 agrees with the policies and TTLs of the tokens that token roles really issue', () =>
    compareTokenRoles(root, 10 * mounts));

  it('APR-4 agrees with the policies and TTLs of the tokens that AppRole roles really issue', () =>
    compareLoginRoles(root, appRoleMethod, mounts));

  it('AUT-3 agrees with the policies and TTLs of the tokens that JWT roles really issue', () => {
    // The fix must keep these.
    const more = {
      user_claim: '/sub',
      user_claim_json_pointer: true,
      verbose_oidc_logging: true,
      max_age: 60,
      clock_skew_leeway: 5,
      ...(flavor.product === 'openbao' && {
        callback_mode: 'direct',
        oidc_disable_confirmation: true,
        token_policies_template_claims: true,
      }),
    };
    return compareLoginRoles(
      root,
      { ...jwtMethod, role: name => ({ ...jwtMethod.role(name), ...more }) },
      mounts,
    );
  });

  it('AUT-3 agrees with the policies and TTLs of the tokens that certificate roles really issue', () => {
    const role = () => ({
      certificate: authority.caPem,
      allowed_common_names: 'localhost',
      display_name: 'web',
      ...(flavor.product === 'vault' && { ocsp_max_retries: 1 }),
    });
    return compareLoginRoles(root, { type: 'cert', role, login: name => ({ name }) }, mounts);
  });

  // That build has no Kubernetes login.
  if (flavor.id === 'vault-1.21.0') return;

  it('AUT-3 agrees with the policies and TTLs of the tokens that Kubernetes roles really issue', async () => {
    await using kubernetes = await startKubernetes();
    const role = () => ({
      bound_service_account_names: 'app',
      bound_service_account_namespaces: 'default',
      audience: 'vault',
      alias_name_source: 'serviceaccount_name',
    });
    const login = (role: string) => ({ role, jwt: kubernetes.token() });
    await compareLoginRoles(root, { type: 'kubernetes', config: kubernetes.config, role, login }, mounts);
  });
});

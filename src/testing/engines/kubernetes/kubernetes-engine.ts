import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine } from '../../endpoint/engine.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import { multiErrorResponse } from '../../wire/server-error.ts';
import { listPage, pageFields } from '../list-page.ts';
import { limitsOf } from '../login-grant.ts';
import { tokenFieldsOnly } from '../token-fields.ts';
import { configFields, type KubernetesConfig, writeConfig } from './kubernetes-config.ts';
import { bindingProblem, logIn, type ServiceAccount } from './kubernetes-login.ts';
import { readRole, roleFields, roleView, writeRole } from './kubernetes-role.ts';

const routes = endpoints({
  'GET /auth/{+kubernetes}/config': {
    fields: {},
    run({ storage }) {
      const data = storage.get<KubernetesConfig>('config');
      return data && { data };
    },
  },
  'POST /auth/{+kubernetes}/config': {
    fields: configFields,
    fieldsOnly: { use_annotations_as_alias_metadata: vaultFlavors },
    run: writeConfig,
  },
  'LIST /auth/{+kubernetes}/role': {
    fields: pageFields,
    run: call => listPage(call, call.storage.list('role/')),
  },
  'GET /auth/{+kubernetes}/role/{name}': {
    fields: {},
    run({ storage, params, core }) {
      const role = readRole(storage, params.name);
      return role && { data: roleView(role, core.facts) };
    },
  },
  'POST /auth/{+kubernetes}/role/{name}': {
    fields: roleFields,
    fieldsOnly: tokenFieldsOnly,
    exists: ({ storage, params }) => readRole(storage, params.name) !== undefined,
    run: call => writeRole(call, call.params.name),
  },
  'DELETE /auth/{+kubernetes}/role/{name}': {
    fields: {},
    run: ({ storage, params }) => void storage.delete(`role/${params.name.toLowerCase()}`),
  },
  'POST /auth/{+kubernetes}/login': {
    fields: { role: 'string', jwt: 'string' },
    unauthenticated: true,
    run: logIn,
  },
});

/** Logins of service accounts. The fake calls no cluster: with `pem_keys` it verifies signatures, without it trusts them. */
export const kubernetesEngine: Engine = {
  type: 'kubernetes',
  class: 'auth',
  routes,
  renewed(entry, storage, core) {
    const name = String(entry.internal?.['role']);
    const role = readRole(storage, name);
    if (role === undefined)
      throw multiErrorResponse(`failed to renew entry: role ${name} does not exist during renewal`);
    const account = entry.internal?.['account'] as ServiceAccount | undefined;
    const problem = core.facts.flavor === 'openbao-2.7' && account && bindingProblem(role, account);
    if (problem) throw multiErrorResponse(`failed to renew entry: ${problem}`, 403);
    return limitsOf(role);
  },
};

/** The operator's namespace with its own seal. */

import { invariant, type Model } from './model.ts';
import { requestLeader } from './requests.ts';

const name = 'tenant';

export const namespacePath: string = `${name}/`;

/** The KV mount of the namespace, as the root namespace addresses it. */
export const namespaceMount: string = `${name}/kv`;

export const namespaceSecret: string = 'of the tenant';

async function write(model: Model, path: string, body: object = {}): Promise<void> {
  const { status, errors } = await requestLeader(model, path, body);
  invariant(3, status < 300, `the administrator cannot write ${path}: ${errors}`);
}

export async function createNamespace(model: Model): Promise<void> {
  const seal = 'seal "shamir" {\n shares = 1\n threshold = 1\n}';
  model.namespaceShare = (
    await requestLeader(model, `sys/namespaces/${name}`, { seal })
  ).data?.key_shares?.[0];
  invariant(3, model.namespaceShare !== undefined, 'the administrator cannot create a namespace');
  await unsealNamespace(model);
  await write(model, `${name}/sys/mounts/kv`, { type: 'kv' });
  await write(model, `${namespaceMount}/app`, { value: namespaceSecret });
}

export function rotateNamespaceKeyring(model: Model): Promise<void> {
  return write(model, `${name}/sys/rotate/keyring`);
}

export async function isNamespaceSealed(model: Model): Promise<boolean> {
  if (model.namespaceShare === undefined) return false;
  return (await requestLeader(model, `sys/namespaces/${name}/seal-status`)).data?.sealed === true;
}

export async function sealNamespace(model: Model): Promise<void> {
  if (model.namespaceShare !== undefined) await write(model, `sys/namespaces/${name}/seal`);
}

/** It reloads nothing if the namespace is unsealed already. */
export async function unsealNamespace(model: Model): Promise<void> {
  if (await isNamespaceSealed(model))
    await write(model, `sys/namespaces/${name}/unseal`, { key: model.namespaceShare });
}

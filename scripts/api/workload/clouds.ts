import { cloudSettings, googleKey } from '../../../test/support/logins/cloud-stand-ins.ts';
import { startHttpStandIn } from '../../../test/support/logins/http-stand-in.ts';
import type { Fields, Recorder } from '../recorder.ts';
import { startLdap } from './stand-ins.ts';

/** Engines that call a cloud or a default address by themselves. They get only the calls of this file. */
export const callsOut: RegExp =
  /^(?:auth\/)?(?:ad|alicloud|aws|azure|cf|consul|gcp|gcpkms|github|mongodbatlas|nomad|oci|okta|terraform) /;

const keys = { access_key: 'AKIDEXAMPLEEXAMPLE', secret_key: 'unused' };
const arn = 'arn:aws:iam::123456789012:role/app';
const lists = ['identity-accesslist', 'identity-whitelist', 'roletag-denylist', 'roletag-blacklist'];

/** For each engine, what is written, read and deleted without a call to anything but a stand-in. */
function settingsAt(
  address: string,
  url: string,
  certificate = '',
): Record<string, Record<string, Fields | undefined>> {
  const { aws, azure, gcp } = cloudSettings;
  const token = 'unused';
  const endpoints = {
    endpoint: address,
    iam_endpoint: address,
    sts_endpoint: address,
    sts_region: 'us-east-1',
  };
  return {
    ad: {
      config: { url, binddn: 'cn=root', bindpass: 'demo', userdn: 'ou=people' },
      'roles/{name}': { service_account_name: 'ada@a.example' },
      'library/{name}': { service_account_names: 'bob@a.example' },
    },
    alicloud: { config: keys, 'role/{name}': { role_arn: 'acs:ram::1:role/app' } },
    aws: {
      'config/root': { ...keys, ...endpoints, region: 'us-east-1' },
      'config/lease': { lease: '1h', lease_max: '2h' },
      'roles/{name}': { credential_type: 'assumed_role', role_arns: arn },
    },
    azure: { config: { ...azure['config'], subscription_id: 'demo' } },
    consul: { 'config/access': { address, token }, 'roles/{name}': { consul_policies: 'app' } },
    gcp: { config: { credentials: googleKey } },
    gcpkms: { config: { credentials: googleKey } },
    mongodbatlas: {
      config: { public_key: token, private_key: token },
      'roles/{name}': { organization_id: 'demo', roles: 'ORG_MEMBER' },
    },
    nomad: {
      'config/access': { address, token },
      'config/lease': { ttl: 60 },
      'role/{name}': { policies: 'app' },
    },
    terraform: { config: { address, token }, 'role/{name}': { user_id: 'ada' } },
    'auth/alicloud': { 'role/{role}': { arn: 'acs:ram::1:role/app' } },
    'auth/aws': {
      'config/client': { ...keys, ...endpoints },
      'config/identity': { iam_alias: 'role_id' },
      'config/certificate/{cert_name}': { aws_public_cert: btoa(certificate) },
      'config/sts/{account_id}': { sts_role: arn },
      'role/{role}': aws['role/app'],
      ...Object.fromEntries(lists.map(list => [`config/tidy/${list}`, {}])),
    },
    'auth/azure': { config: azure['config'], 'role/{name}': azure['role/app'] },
    'auth/cf': { 'roles/{role}': { bound_application_ids: 'app' } },
    'auth/gcp': { config: gcp['config'], 'role/{name}': gcp['role/app'] },
    'auth/github': {
      config: { organization: 'acme', organization_id: 1, base_url: address },
      'map/teams/{key}': { value: 'app' },
      'map/users/{key}': { value: 'app' },
    },
    'auth/oci': { config: { home_tenancy_id: 'demo' }, 'role/{role}': { ocid_list: 'demo' } },
    'auth/okta': {
      config: { org_name: 'acme', base_url: 'okta.example' },
      'groups/{name}': { policies: 'app' },
      'users/{name}': { policies: 'app', groups: 'app' },
    },
  };
}

/** AWS responds to a form with XML. Consul and Nomad return a token. */
function responseTo(body: string): unknown {
  const action = new URLSearchParams(body).get('Action');
  if (action === null) return { AccessorID: 'a', SecretID: 's' };
  const key = '<AccessKeyId>AKIDEXAMPLEEXAMPLE</AccessKeyId><SecretAccessKey>s</SecretAccessKey>';
  const session = `<Credentials>${key}<SessionToken>t</SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials>`;
  const user = `<UserName>ada</UserName><UserId>u</UserId><Arn>${arn}</Arn>`;
  const all = `${session}<AccessKey>${key}</AccessKey><User>${user}</User><AssumedRoleUser>${user}</AssumedRoleUser>`;
  return `<${action}Response><${action}Result>${all}</${action}Result></${action}Response>`;
}

/** The engines and logins that only Vault has. */
export async function exerciseClouds(recorder: Recorder): Promise<void> {
  await using services = await startHttpStandIn(({ body }) => [200, responseTo(body)]);
  await using ldap = await startLdap();
  const { certificate } = await recorder.at('pki').read('cert/{serial}', { serial: 'ca' });
  const settings = Object.entries(settingsAt(services.address, `ldap://127.0.0.1:${ldap.port}`, certificate));
  for (const [engine, paths] of settings) {
    const { write, read, list } = recorder.at(engine);
    for (const [path, fields] of Object.entries(paths)) {
      await write(path, { ...named(path), ...fields });
      // Without its configuration an engine would fall back to the real service.
      if (recorder.rejections.has(`${engine} write ${path}`) && path.startsWith('config'))
        throw new Error(`${engine}/${path} was rejected: ${recorder.last.text}`);
      await read(path, named(path));
      await write(path, { ...named(path), ...fields });
      await read(path, named(path));
      for (const get of [list, read]) await get(path.replace(/\/\{.*/, ''));
    }
  }
  await useSettings(recorder);
  for (const [engine, paths] of settings)
    for (const path of Object.keys(paths).reverse()) await recorder.at(engine).delete(path, named(path));
}

function named(path: string): Fields {
  return Object.fromEntries([...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => [name, 'app']));
}

async function useSettings(recorder: Recorder): Promise<void> {
  const aws = recorder.at('aws');
  await aws.write('static-roles/{name}', { name: 'app', username: 'ada', rotation_period: '1h' });
  await aws.write('roles/{name}', { name: 'user', credential_type: 'iam_user', policy_arns: arn });
  for (const call of [aws.read, aws.write]) await call('creds/{name}', { name: 'user' });
  const uses = {
    ad: [
      'creds/{name}',
      'rotate-role/{name}',
      'rotate-root',
      ...['check-out', 'status', 'check-in'].map(step => `library/{name}/${step}`),
      'library/manage/{name}/check-in',
    ],
    aws: ['creds/{name}', 'sts/{name}', 'static-creds/{name}', 'static-roles/{name}', 'config/rotate-root'],
    consul: ['creds/{role}'],
    nomad: ['creds/{name}'],
    'auth/aws': lists.map(list => `tidy/${list}`),
  };
  for (const [engine, paths] of Object.entries(uses))
    for (const path of paths)
      for (const verb of ['read', 'write'] as const) await recorder.at(engine)[verb](path, named(path));

  const logins = recorder.at('auth/aws');
  await logins.write('role/{role}', {
    role: 'tagged',
    auth_type: 'ec2',
    bound_ami_id: 'ami',
    role_tag: 'tag',
  });
  const role_tag = (await logins.write('role/{role}/tag', { role: 'tagged' }))['tag_value'];
  for (const list of lists.slice(2))
    for (const call of [logins.write, logins.read]) await call(`${list}/{role_tag}`, { role_tag });
  const google = recorder.at('auth/gcp');
  await google.write('role/{name}/service-accounts', { name: 'app', add: 'other' });
  await google.write('role/{name}', {
    name: 'machine',
    type: 'gce',
    bound_projects: 'shop',
    bound_zones: 'a',
  });
  await google.write('role/{name}/labels', { name: 'machine', add: 'a-label:x' });
  await google.read('role/{name}', { name: 'machine' });
}

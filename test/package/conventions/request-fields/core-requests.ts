import type { RequestRow } from './compare-fields.ts';

const oldName = 'It is a deprecated name of a field that the type has.';
const ofList = 'It belongs to the list at the same path.';
const inConfig = { 'Servers take it only in `config`.': ['plugin_version'] };
const flatLockout = {
  'A read has it, and the client moves it into `user_lockout_config`.': [
    'counter_reset_duration',
    'disable',
    'duration',
    'threshold',
  ].map(name => `user_lockout_${name}`),
};
const ofLaterServers = {
  'No recorded server has it yet.': ['case_sensitive_alias', 'override_pinned_version'],
};
const argument = (method: string, at: number): string => `Argument<Main.${method}, ${at}>`;
const keys = (name: string): string => `import('../../../../src/sys/key-routes.ts').${name}`;

/** The request types of the client's own methods. */
export const coreRequests: readonly RequestRow[] = [
  {
    type: 'Main.AppRoleRequest',
    operation: 'auth/approle write role/{role_name}',
    except: { [oldName]: ['bound_cidr_list', 'period', 'policies'] },
  },
  {
    type: 'Main.SecretIdRequest',
    operation: 'auth/approle write role/{role_name}/secret-id',
    except: { [ofList]: ['after', 'limit'] },
  },
  {
    type: argument("AppRoleApi['createCustomSecretId']", 1),
    operation: 'auth/approle write role/{role_name}/custom-secret-id',
  },
  { type: 'Main.TokenCreateRequest', operation: 'auth/token write create', except: { [oldName]: ['lease'] } },
  {
    type: 'Main.TokenRoleRequest',
    operation: 'auth/token write roles/{role_name}',
    except: { [oldName]: ['bound_cidrs', 'explicit_max_ttl', 'period'] },
  },
  { type: 'Main.Kv2ConfigRequest', operation: 'kv2 write config' },
  {
    type: 'Main.Kv2MetadataRequest',
    operation: 'kv2 write metadata/{+path}',
    except: { [ofList]: ['after', 'exclude_deleted', 'limit'] },
  },
  { type: 'Main.AuditRequest', operation: 'sys write audit/{+path}' },
  { type: 'Main.MountRequest', operation: 'sys write auth/{+path}', except: inConfig },
  { type: 'Main.MountRequest', operation: 'sys write mounts/{+path}', except: inConfig },
  {
    type: 'Main.MountTune',
    operation: 'sys write auth/{+path}/tune',
    except: {
      ...ofLaterServers,
      ...flatLockout,
      'Only secrets engines have it, so it causes a warning.': [
        'allowed_managed_keys',
        'delegated_auth_accessors',
      ],
    },
  },
  {
    type: 'Main.MountTune',
    operation: 'sys write mounts/{+path}/tune',
    except: { ...ofLaterServers, ...flatLockout },
  },
  { type: 'Main.PolicyRequest', operation: 'sys write policies/acl/{+name}' },
  {
    type: 'Main.InitRequest',
    operation: 'sys write init',
    except: { 'Servers ignore it.': ['stored_shares'] },
  },
  { type: 'Main.UnsealRequest', operation: 'sys write unseal' },
  {
    type: 'Main.AutopilotUpdate',
    operation: 'sys write storage/raft/autopilot/configuration',
    except: { 'Only a DR secondary of Vault Enterprise uses it.': ['dr_operation_token'] },
  },
  {
    type: keys('RekeyRequest'),
    operation: 'sys write rekey/init',
    except: {
      'It belongs to the cancellation at the same path.': ['nonce'],
      'Servers ignore it.': ['stored_shares'],
    },
  },
  { type: keys('RekeyRequest'), operation: 'sys write rotate/root/init' },
  { type: keys('KeyringConfig'), operation: 'sys write rotate/config' },
  { type: keys('GenerateRootRequest'), operation: 'sys write generate-root-token/attempt' },
];

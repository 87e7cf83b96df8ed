import { type FieldList, value } from '../../http/request/field-list.ts';
import type {
  DatabaseRole,
  DatabaseRoleInput,
  DatabaseStaticRole,
  DatabaseStaticRoleInput,
} from './database-types.ts';

export const roleFields: FieldList<DatabaseRoleInput, DatabaseRole> = {
  fields: {
    db_name: value,
    creation_statements: value,
    revocation_statements: value,
    renew_statements: value,
    rollback_statements: value,
    default_ttl: { limit: true, wrongNames: ['ttl', 'default_lease_ttl', 'lease_ttl', 'token_ttl'] },
    max_ttl: { limit: true, maximumOf: 'default_ttl', wrongNames: ['max_lease_ttl', 'token_max_ttl'] },
    credential_type: value,
    credential_config: value,
  },
  others: {},
};

export const staticRoleFields: FieldList<DatabaseStaticRoleInput, DatabaseStaticRole> = {
  fields: {
    db_name: value,
    username: value,
    rotation_statements: value,
    rotation_period: { limit: true, wrongNames: ['period', 'auto_rotate_period'] },
    rotation_schedule: value,
    rotation_window: value,
    credential_type: value,
    credential_config: value,
  },
  others: {
    last_vault_rotation: null,
    skip_import_rotation: null,
    recover_snapshot_id: null,
    // Vault Enterprise takes the user's current password under either name.
    password: null,
    self_managed_password: null,
  },
};

import type { RequestRow } from './compare-fields.ts';

const enterprise = 'Only Vault Enterprise has the feature.';
const scim = 'It belongs to provisioning with SCIM.';
const byId =
  'An id in the body would select another record than the one that is named. Use rename or update.';
const client = 'The client sets it from the other arguments.';
const call = 'It is an option of the client, which is not sent.';
const ignored = 'The servers ignore it on this route.';
const oldName = 'It is an old or second name of something that the type has.';
const oneProduct =
  'Only one product has it, and the other would silently encrypt in another way. Use the generic API.';
const foreignKey =
  'The method generates the key on the server. For a key from elsewhere, use the generic API.';
const sealed = 'A namespace with its own seal returns key shares, which this method does not protect.';

/** The request types of `./engines`. */
export const engineRequests: readonly RequestRow[] = [
  {
    type: "Argument<Engines.Database['writeConnection'], 1>",
    operation: 'database write config/{name}',
    except: {
      'It is a field of the plugin, which no document lists.': [
        'connection_url',
        'username',
        'password',
        'username_template',
      ],
      'A read returns it, and the client translates it.': [
        'connection_details',
        'root_credentials_rotate_statements',
      ],
      [enterprise]: [
        'disable_automated_rotation',
        'rotation_policy',
        'rotation_period',
        'rotation_schedule',
        'rotation_window',
      ],
    },
  },
  { type: "Argument<Engines.Database['writeRole'], 1>", operation: 'database write roles/{name}' },
  {
    type: "Argument<Engines.Database['writeStaticRole'], 1>",
    operation: 'database write static-roles/{name}',
    except: { [enterprise]: ['recover_snapshot_id', 'self_managed_password'] },
  },
  {
    type: "Argument<Engines.Identity['entities']['write'], 1>",
    operation: 'identity write entity/name/{+name}',
    except: { [byId]: ['id'], [scim]: ['external_id', 'scim_client_id'] },
  },
  {
    type: "Argument<Engines.Identity['groups']['write'], 1>",
    operation: 'identity write group/name/{+name}',
    except: { [ignored]: ['id'], [scim]: ['scim_client_id'] },
  },
  {
    type: "Argument<Engines.Identity['entityAliases']['write'], 0>",
    operation: 'identity write entity-alias',
    except: { [byId]: ['id'], [oldName]: ['entity_id'] },
  },
  {
    type: "Argument<Engines.Identity['groupAliases']['write'], 0>",
    operation: 'identity write group-alias',
    except: { [byId]: ['id'] },
  },
  { type: "Argument<Engines.Identity['mergeEntities'], 0>", operation: 'identity write entity/merge' },
  {
    type: "Argument<Engines.Pki['issue'], 1>",
    operation: 'pki write issue/{role}',
    except: {
      [ignored]: ['issuer_ref'],
      [enterprise]: ['cert_metadata'],
      'Its other values, "pem" and "", mean the same as the default.': ['private_key_format'],
    },
  },
  {
    type: "Argument<Engines.Pki['sign'], 1>",
    operation: 'pki write sign/{role}',
    except: { [ignored]: ['issuer_ref', 'private_key_format'], [enterprise]: ['cert_metadata'] },
  },
  { type: "Argument<Engines.Pki['revoke'], 0>", operation: 'pki write revoke' },
  {
    type: "Argument<Engines.Pki['generateRoot'], 0>",
    operation: 'pki write root/generate/{exported}',
    except: {
      [ignored]: ['private_key_format'],
      [foreignKey]: ['key_ref', 'external_key_ref', 'managed_key_id', 'managed_key_name'],
    },
  },
  {
    type: "Argument<Engines.Pki['writeRole'], 1>",
    operation: 'pki write roles/{name}',
    except: { [ignored]: ['backend'] },
  },
  { type: "Argument<Engines.Ssh['sign'], 1>", operation: 'ssh write sign/{role}' },
  {
    type: "Argument<Engines.Ssh['generateCa'], 0>",
    operation: 'ssh write config/ca',
    except: {
      [foreignKey]: [
        'generate_signing_key',
        'private_key',
        'public_key',
        'managed_key_id',
        'managed_key_name',
      ],
      [enterprise]: ['recover_snapshot_id'],
    },
  },
  { type: "Argument<Engines.Ssh['writeRole'], 1>", operation: 'ssh write roles/{role}' },
  {
    type: "Argument<Engines.Transit['keys']['create'], 1>",
    operation: 'transit write keys/{name}',
    except: {
      'It is a parameter of the read on the same path.': ['context'],
      [foreignKey]: ['external_key_ref', 'managed_key_id', 'managed_key_name'],
      [enterprise]: ['hybrid_key_type_ec', 'hybrid_key_type_pqc', 'parameter_set'],
    },
  },
  {
    type: "Argument<Engines.Transit['keys']['configure'], 1>",
    operation: 'transit write keys/{name}/config',
  },
  {
    type: "Argument<Engines.Transit['encrypt'], 2>",
    operation: 'transit write encrypt/{name}',
    except: {
      [call]: ['signal', 'timeoutMs'],
      [client]: ['batch_input', 'partial_failure_response_code', 'plaintext'],
      'It applies only if the key does not exist. Use keys.create.': ['convergent_encryption', 'type'],
      [oneProduct]: ['iv', 'nonce', 'padding_scheme'],
    },
  },
  {
    type: "Argument<Engines.Transit['decrypt'], 2>",
    operation: 'transit write decrypt/{name}',
    except: {
      [call]: ['signal', 'timeoutMs'],
      [client]: ['batch_input', 'partial_failure_response_code', 'ciphertext'],
      [oneProduct]: ['nonce', 'padding_scheme'],
    },
  },
  {
    type: "Argument<Engines.Transit['rewrap'], 2>",
    operation: 'transit write rewrap/{name}',
    except: {
      [call]: ['signal', 'timeoutMs'],
      [client]: ['batch_input', 'ciphertext'],
      [oneProduct]: ['decrypt_padding_scheme', 'encrypt_padding_scheme', 'nonce'],
    },
  },
  {
    type: "Argument<Engines.Transit['sign'], 2>",
    operation: 'transit write sign/{name}',
    except: {
      [call]: ['signal', 'timeoutMs'],
      [client]: ['batch_input', 'input'],
      [oldName]: ['algorithm', 'urlalgorithm'],
      [enterprise]: ['signature_context'],
    },
  },
  {
    type: "Argument<Engines.Transit['verify'], 2>",
    operation: 'transit write verify/{name}',
    except: {
      [call]: ['signal', 'timeoutMs'],
      [client]: ['batch_input', 'input', 'hmac', 'signature'],
      [oldName]: ['algorithm', 'urlalgorithm'],
      [enterprise]: ['cmac', 'mac_length', 'signature_context'],
    },
  },
  {
    type: "Argument<Engines.Transit['hmac'], 2>",
    operation: 'transit write hmac/{name}',
    except: {
      [call]: ['signal', 'timeoutMs'],
      [client]: ['batch_input', 'input'],
      [oldName]: ['urlalgorithm'],
    },
  },
  {
    type: "Argument<Engines.Transit['generateDataKey'], 1>",
    operation: 'transit write datakey/{plaintext}/{name}',
    except: { [call]: ['signal', 'timeoutMs'], [oneProduct]: ['associated_data', 'nonce', 'padding_scheme'] },
  },
  {
    type: "Argument<Engines.Quotas['writeRateLimit'], 1>",
    operation: 'sys write quotas/rate-limit/{name}',
    except: { [ignored]: ['type'], [enterprise]: ['group_by', 'secondary_rate'] },
  },
  { type: "Argument<Engines.Quotas['configure'], 0>", operation: 'sys write quotas/config' },
  {
    type: "Argument<Engines.Plugins['register'], 0>",
    operation: 'sys write plugins/catalog/{type}/{+name}',
    except: {
      'It is a part of the path.': ['type', 'name'],
      [enterprise]: ['download'],
      "It marks a plugin that OpenBao's configuration downloads, and is kept when an entry is written back.":
        ['oci'],
    },
  },
  { type: "Argument<Engines.Plugins['reload'], 0>", operation: 'sys write plugins/reload/backend' },
  {
    type: "Argument<Engines.Namespaces['create'], 1>",
    operation: 'sys write namespaces/{+path}',
    except: { [sealed]: ['pgp_keys', 'seal'] },
  },
  {
    type: "Argument<Engines.Namespaces['patch'], 1>",
    operation: 'sys patch namespaces/{+path}',
    except: { [sealed]: ['pgp_keys', 'seal'] },
  },
];

import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import {
  type FieldsOnly,
  openbao,
  type Settings,
  shownSettings,
  withZeroes,
} from '../../engine-parts/settings.ts';
import { type Facts, vaultFlavors } from '../../wire/flavor.ts';
import { DurationError, parseServerDuration } from '../../wire/go-duration.ts';
import { struct, writeGoJson } from '../../wire/go-json-write.ts';
import { goDuration, goTime } from '../../wire/go-time.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { tidy } from './tidy.ts';

/** In the order in which servers name them. Those that `tidy()` does not read clean up what the fake never stores. */
const operations = {
  tidy_cert_store: 'bool',
  tidy_revoked_certs: 'bool',
  tidy_invalid_certs: 'bool',
  tidy_revoked_cert_issuer_associations: 'bool',
  tidy_expired_issuers: 'bool',
  tidy_move_legacy_ca_bundle: 'bool',
  tidy_acme: 'bool',
  tidy_cross_cluster_revoked_certs: 'bool',
  tidy_revocation_queue: 'bool',
  tidy_cert_metadata: 'bool',
  tidy_cmpv2_nonce_store: 'bool',
} as const;

const buffers = {
  safety_buffer: 'duration',
  revoked_safety_buffer: 'duration',
  issuer_safety_buffer: 'duration',
  revocation_queue_safety_buffer: 'duration',
  acme_account_safety_buffer: 'duration',
} as const;

const settingFields = { ...operations, ...buffers, page_size: 'int', pause_duration: 'string' } as const;
const fields = { ...settingFields, tidy_revocation_list: 'bool' } as const;

const fieldsOnly: FieldsOnly = {
  page_size: openbao,
  revoked_safety_buffer: openbao,
  tidy_invalid_certs: openbao,
  revocation_queue_safety_buffer: vaultFlavors,
  tidy_cert_metadata: vaultFlavors,
  tidy_cmpv2_nonce_store: vaultFlavors,
  tidy_cross_cluster_revoked_certs: vaultFlavors,
  tidy_revocation_queue: vaultFlavors,
  cert_metadata_deleted_count: vaultFlavors,
  cmpv2_nonce_deleted_count: vaultFlavors,
  cross_revoked_cert_deleted_count: vaultFlavors,
  revocation_queue_deleted_count: vaultFlavors,
};

const zeroCounts = {
  acme_account_deleted_count: 0,
  acme_account_revoked_count: 0,
  acme_orders_deleted_count: 0,
  cert_metadata_deleted_count: 0,
  cert_store_deleted_count: 0,
  cmpv2_nonce_deleted_count: 0,
  cross_revoked_cert_deleted_count: 0,
  missing_issuer_cert_count: 0,
  revocation_queue_deleted_count: 0,
  revoked_cert_deleted_count: 0,
  total_acme_account_count: 0,
};

const day = 86_400;

function pauseOf(text = ''): string {
  try {
    const seconds = parseServerDuration(text);
    if (seconds < 0) throw errorResponse('received invalid, negative pause_duration');
    return goDuration(seconds * 1000);
  } catch (error) {
    throw error instanceof DurationError
      ? errorResponse(`Error parsing pause_duration: ${error.message}`)
      : error;
  }
}

function readSettings({
  tidy_revocation_list,
  ...input
}: InputOf<typeof fields>): Settings<typeof settingFields> {
  const empty = Object.keys(buffers).find(name => input[name as keyof typeof buffers] === 0);
  if (empty !== undefined)
    throw errorResponse(
      `${empty === 'revoked_safety_buffer' ? 'revokedSafetyBuffer' : empty} must be greater than zero`,
    );
  const { safety_buffer = 3 * day, page_size = 1000 } = input;
  const pause_duration = pauseOf(input.pause_duration);
  if (page_size > 0 && page_size < 5) throw errorResponse('page_size must be greater than five');
  if (input.tidy_cert_metadata)
    throw errorResponse('certificate metadata is only supported on Vault Enterprise');
  return withZeroes(settingFields, {
    safety_buffer,
    revoked_safety_buffer: safety_buffer,
    issuer_safety_buffer: 365 * day,
    revocation_queue_safety_buffer: 2 * day,
    acme_account_safety_buffer: 30 * day,
    page_size,
    ...input,
    pause_duration,
    tidy_revoked_certs: Boolean(input.tidy_revoked_certs || tidy_revocation_list),
  });
}

/** Servers tidy in the background. The fake has finished when it responds. */
function startTidy(call: Call<InputOf<typeof fields>>): LogicalResponse {
  const { storage, core } = call;
  const settings = readSettings(call.input);
  storage.put('tidy-status', {
    ...settings,
    ...zeroCounts,
    ...tidy(call, settings),
    state: 'Finished',
    // On a server, each of these times is later than the one before.
    time_started: goTime(core.now()),
    time_finished: goTime(core.now() + 0.25),
    last_auto_tidy_finished: goTime(core.now() + 0.5),
  });
  const names = Object.keys(shownSettings(call, operations, fieldsOnly)) as (keyof typeof operations)[];
  const warning = names.some(name => settings[name])
    ? `Tidy operation successfully started. Any information from the operation will be printed to ${core.facts.product}'s server logs.`
    : `Manual tidy requested but no tidy operations were set. Enable at least one tidy operation to be run (${names.join(' / ')}).`;
  return accepted(warning, core.facts);
}

/** Unlike other responses, this one has no request id. */
function accepted(warning: string, { mountType }: Facts): LogicalResponse {
  const envelope = struct({
    request_id: '',
    lease_id: '',
    renewable: false,
    lease_duration: 0,
    data: null,
    wrap_info: null,
    warnings: [warning],
    auth: null,
    mount_type: mountType ? '' : undefined,
  });
  return { status: 202, raw: { contentType: 'application/json', body: Buffer.from(writeGoJson(envelope)) } };
}

function inactiveStatus({ core }: Call<unknown>): JsonObject {
  const unknown = Object.keys({ ...settingFields, ...zeroCounts }).filter(
    name => name !== 'revocation_queue_safety_buffer',
  );
  return {
    ...Object.fromEntries(unknown.map(name => [name, null])),
    state: 'Inactive',
    time_started: null,
    time_finished: null,
    ...(!core.facts.openbao && { last_auto_tidy_finished: goTime(core.now()) }),
  };
}

export const tidyRoutes: RouteTable = endpoints({
  'POST /{+pki}/tidy': { fields, fieldsOnly, run: startTidy },
  'GET /{+pki}/tidy-status': {
    fields: {},
    run: call => ({
      data: {
        ...shownSettings(
          call,
          call.storage.get<JsonObject>('tidy-status') ?? inactiveStatus(call),
          fieldsOnly,
        ),
        current_cert_store_count: null,
        current_revoked_cert_count: null,
        error: null,
        internal_backend_uuid: call.mount.uuid,
        message: null,
      },
    }),
  },
});

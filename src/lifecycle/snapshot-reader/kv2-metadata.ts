import type { Kv2Config, Kv2Metadata } from '../../secrets/routes.ts';
import { unknownLayout } from './errors.ts';
import { ProtobufMessage } from './record-parsers.ts';

/**
 * Parses the metadata of a secret into the format of the API. The record also contains the secret's plaintext
 * path.
 */
export function parseMetadata(
  record: string,
  plain: Uint8Array,
): { readonly path: string; readonly metadata: Kv2Metadata } {
  const message = new ProtobufMessage(record, plain);
  const path = message.text(1);
  if (path === '') throw unknownLayout(record, 'names no secret');
  const versions = message.messages(2).map(entry => {
    const version = entry.message(2);
    return [
      entry.number(1),
      {
        created_time: timeOf(version, 1),
        deletion_time: timeOf(version, 2),
        destroyed: version.number(3) !== 0,
      },
    ];
  });
  const custom = message.messages(10).map(entry => [entry.text(1), entry.text(2)]);
  const metadata = {
    versions: Object.fromEntries(versions),
    current_version: message.number(3),
    oldest_version: message.number(4),
    created_time: timeOf(message, 5),
    updated_time: timeOf(message, 6),
    ...settingsOf(message, 7),
    custom_metadata: custom.length > 0 ? Object.fromEntries(custom) : null,
  };
  return { path, metadata };
}

/** Reads the settings of an engine. */
export function parseConfig(record: string, plain: Uint8Array): Kv2Config {
  return settingsOf(new ProtobufMessage(record, plain), 1);
}

function settingsOf(message: ProtobufMessage, first: number): Kv2Config {
  // Any negative duration disables expiry, so one of less than a second must not be rounded to zero.
  const lifetime = message.message(first + 2);
  return {
    max_versions: message.number(first),
    cas_required: message.number(first + 1) !== 0,
    delete_version_after: durationOf(lifetime.number(1) || Math.sign(lifetime.number(2))),
    ...(message.number(400) !== 0 && { metadata_cas_required: true }),
  };
}

/** Formats a timestamp as Go does, in RFC 3339 with nanoseconds. Returns `''` if the field is missing. */
function timeOf(message: ProtobufMessage, field: number): string {
  if (!message.has(field)) return '';
  const time = message.message(field);
  const [date, nanos] = [new Date(time.number(1) * 1000), time.number(2)];
  if (Number.isNaN(date.getTime()) || nanos < 0 || nanos >= 1e9)
    throw unknownLayout(message.record, 'has an invalid time');
  const fraction = `.${String(nanos).padStart(9, '0')}`.replace(/\.?0+$/, '');
  return `${date.toISOString().slice(0, -5)}${fraction}Z`;
}

/** Formats a duration as Go does. The API accepts only whole seconds. */
function durationOf(seconds: number): string {
  if (seconds < 0) return `-${durationOf(-seconds)}`;
  const hours = seconds >= 3600 ? `${Math.floor(seconds / 3600)}h` : '';
  const minutes = seconds >= 60 ? `${Math.floor(seconds / 60) % 60}m` : '';
  return `${hours}${minutes}${seconds % 60}s`;
}

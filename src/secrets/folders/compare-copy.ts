import { lifetimeOf, type StoredSecret } from './write-copy.ts';

/** Deletion times that are closer together than this count as the same. */
const toleranceMs = 60_000;

/** Says how a copy with the same data differs from its original, and what to do about it. */
export function differencesOf(original: StoredSecret, copy: StoredSecret): readonly string[] {
  const [was = '', is = ''] = [original, copy].map(({ secret }) => secret.metadata?.deletion_time);
  const found: string[] = [];
  if (was !== is && !(Math.abs(Date.parse(was) - Date.parse(is)) < toleranceMs))
    found.push(
      `the original ${describeExpiry(was)}, but the copy ${describeExpiry(is)}; rewrite or delete the copy in time`,
    );
  const lifetime = lifetimeOf(original.metadata);
  if (lifetime !== undefined && lifetime !== lifetimeOf(copy.metadata))
    found.push(`the copy lacks delete_version_after of ${lifetime}; set it if later versions must expire`);
  if (lacksCustomMetadata(original, copy))
    found.push('the copy lacks custom_metadata of the original; copy it if you need it');
  return found;
}

export function lacksCustomMetadata(original: StoredSecret, copy: StoredSecret): boolean {
  const entries = Object.entries(original.metadata?.custom_metadata ?? {});
  return entries.some(([name, value]) => copy.metadata?.custom_metadata?.[name] !== value);
}

function describeExpiry(time: string): string {
  return time === '' ? 'never expires' : `expires at ${time}`;
}

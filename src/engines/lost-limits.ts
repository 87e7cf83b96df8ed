import { InvalidInputError } from '../core/errors.ts';
import { propertiesOf } from '../core/properties-of.ts';

type Fields = Readonly<Record<string, unknown>>;

/** For each limit of a role, whether a stored value is narrower than what servers use if a write omits it. */
export type StoredLimits<Role> = {
  readonly [Name in keyof Role]?: (value: NonNullable<Role[Name]>, role: Role) => boolean;
};

/** Rejects a write that replaces a role, if it omits a limit that the stored role has. */
export function rejectLostLimits<Role>(
  request: unknown,
  stored: Fields | undefined,
  limits: StoredLimits<Role>,
): void {
  const given = propertiesOf(request);
  const lost = Object.entries(limits as StoredLimits<Fields>).flatMap(([name, limits]) => {
    const value = stored?.[name] ?? null;
    return value !== null && (given[name] ?? null) === null && limits?.(value, stored as Fields) ? name : [];
  });
  if (lost.length === 0) return;
  throw new InvalidInputError(
    'role',
    `omits ${lost.join(', ')}, and a write replaces the whole role, which would lose these limits; spread the result of readRole into it, or lift a limit by name, as with max_ttl: 0`,
  );
}

/** The default of `not_before_duration` is 30 seconds, also in place of zero. */
export function backdatesLess(seconds: number): boolean {
  return seconds > 0 && seconds < 30;
}

import { hasFields, type Sample, typeOfSamples } from './samples.ts';

/** Fields whose keys a user or a plugin chooses, although they look like field names in a sample. */
const maps: Readonly<Record<string, string>> = {
  connection_details: 'Values',
  credential_config: 'Values',
  custom_metadata: 'Texts',
  Labels: 'Texts',
  options: 'Texts',
};

/** What the requests and responses of one engine show about the fields of each name. */
export class EngineFields {
  readonly #written = new Set<string>();
  readonly #seen = new Map<string, Sample[]>();

  /** Adds the request fields and the responses of an operation. */
  add(written: readonly string[], samples: readonly Sample[]): void {
    for (const name of written) this.#written.add(name);
    for (const sample of samples) this.#see(sample);
  }

  #see(sample: Sample): void {
    if (typeof sample !== 'object' || sample === null) return;
    for (const [name, value] of Object.entries(sample)) {
      if (hasFields(sample)) this.#seen.set(name, [...(this.#seen.get(name) ?? []), value]);
      this.#see(value);
    }
  }

  /**
   * Returns the type of a response field. Go encodes an unset list or map as `null`, so one that a request can leave
   * out, or that was unset in any response of the engine, is nullable even if these samples all have it.
   *
   * @param declared - The type in an OpenAPI document. It completes samples that are empty or `null`.
   */
  typeOf(name: string, samples: readonly Sample[], declared?: string): string {
    const present = samples.filter(each => each !== null);
    const elsewhere = this.#seen.get(name) ?? [];
    const type = maps[name] ?? this.#typeIfSet(name, present, declared);
    if (type === 'unknown') return type;
    const isCollection = /^(?:readonly |Readonly<|Texts|Values)/.test(type);
    const mayBeUnset = present.length === 0 || this.#written.has(name) || elsewhere.includes(null);
    return samples.includes(null) || (isCollection && mayBeUnset) ? `${type} | null` : type;
  }

  #typeIfSet(name: string, samples: readonly Sample[], declared: string | undefined): string {
    const type = typeOfSamples(samples, (field, values) => this.typeOf(field, values));
    if (type !== 'unknown' && type !== 'readonly unknown[]') return type;
    const elsewhere = typeOfSamples((this.#seen.get(name) ?? []).filter(each => each !== null));
    const known = /^(?:readonly string\[\]|Texts|string|number|boolean)$/.test(elsewhere)
      ? elsewhere
      : declared;
    return known !== undefined && (type === 'unknown' || known.endsWith('[]')) ? known : type;
  }
}

/** Types that several operations have: written once, and named after the first. */
export class SharedTypes {
  readonly #operations = new Map<string, string[]>();
  readonly #names = new Map<string, string>();

  /** Returns a placeholder for a long type, which `unfold` replaces once all types are known. */
  use(operation: string, type: string): string {
    if (type.length < 16) return type;
    this.#operations.set(type, [...(this.#operations.get(type) ?? []), operation]);
    return `«${type}»`;
  }

  /** Names the types that are shared, and declares them. */
  declare(): readonly string[] {
    for (const [type, operations] of this.#operations)
      if (operations.length > 1) this.#names.set(type, this.#freeName(operations[0] ?? ''));
    return [...this.#names].map(([type, name]) => `type ${name} = ${type};`);
  }

  unfold(line: string): string {
    return line.replace(/«(.*?)»/g, (_, type: string) => this.#names.get(type) ?? type);
  }

  /** `auth/approle write role/{name}/secret-id Data` becomes `ApproleRoleSecretIdData`. */
  #freeName(operation: string): string {
    const words = operation
      .replace(/^auth\//, '')
      .replace(/ \w+ /, ' ')
      .replace(/\{\+?\w+\}/g, '');
    const taken = new Set(this.#names.values());
    let name = typeName(words);
    for (let count = 2; taken.has(name); count++) name = typeName(`${words}${count}`);
    return name;
  }
}

/** `auth/approle` becomes `AuthApprole`. */
export function typeName(text: string): string {
  return text
    .replace(/(?:^|[^a-z0-9]+)([a-z0-9])/gi, (_, first: string) => first.toUpperCase())
    .replace(/\W/g, '');
}

/** The verbs of the servers' CLI. */
export type Verb = 'read' | 'list' | 'scan' | 'write' | 'patch' | 'delete';

/** One operation from a server's OpenAPI document. Types are TypeScript, and a name that ends in `?` is optional. */
export interface Operation {
  readonly takes?: Readonly<Record<string, string>>;
  readonly gives?: Readonly<Record<string, string>>;
  /** The community edition rejects it as an Enterprise feature. */
  readonly enterprise?: true;
}

/** `transit write encrypt/{name}`: engine, verb, and the path below its mount. `{+path}` takes slashes. */
export type OperationName = string;

export type Operations = Readonly<Record<OperationName, Operation>>;

export function nameOf(engine: string, verb: Verb, path: string): OperationName {
  return `${engine} ${verb} ${path}`.trimEnd();
}

export function partsOf(name: OperationName): {
  readonly engine: string;
  readonly verb: Verb;
  readonly path: string;
} {
  const [engine = '', verb, path = ''] = name.split(' ');
  return { engine, verb: verb as Verb, path };
}

/** Aliases of engines, which the servers document identically under both names. */
export const sameEngines: Readonly<Record<string, string>> = {
  'auth/oidc': 'auth/jwt',
  'auth/pcf': 'auth/cf',
  openldap: 'ldap',
};

/** The words of the servers' command line, and how each travels. */
export type Verb = 'read' | 'list' | 'scan' | 'write' | 'patch' | 'delete';

/** One operation as a server's own documents have it. Types are TypeScript; a name that ends in `?` may be left out. */
export interface Operation {
  readonly takes?: Readonly<Record<string, string>>;
  readonly gives?: Readonly<Record<string, string>>;
  /** The community edition refuses it as a feature of the other. */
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

/** Second names for one engine: servers document them twice, alike. */
export const sameEngines: Readonly<Record<string, string>> = {
  'auth/oidc': 'auth/jwt',
  'auth/pcf': 'auth/cf',
  openldap: 'ldap',
};

export interface EditedProgram {
  readonly name: string;
  /** Each replaces a part of one line. */
  readonly edits: readonly (readonly [from: string | RegExp, to: string])[];
  /** Runs after the program, to show what it did. */
  readonly probe?: string;
  readonly prints: RegExp;
}

/** The edits that port the programs under "Usage" in node-vault's README to this package, in the README's order. */
export const editedPrograms: readonly EditedProgram[] = [
  {
    name: 'init and unseal',
    edits: [
      [/const vault = require.*/, 'let vault = new VaultClient({'],
      [/apiVersion.*/, ''],
      [/endpoint.*/, 'address: process.env.VAULT_ADDR,'],
      ['vault.init', 'vault.sys.init'],
      [/vault.token = (.*);/, 'vault = vault.withToken($1);'],
      [/vault.unseal.*,/, 'vault.sys.unseal({'],
    ],
    probe: '(await vault.sys.sealStatus()).sealed',
    prints: /^false$/,
  },
  {
    name: 'unseal with one key',
    edits: [
      [/const vault = require.*/, 'const vault = new VaultClient({'],
      [/apiVersion.*/, ''],
      [/endpoint.*/, 'address: process.env.VAULT_ADDR,'],
      ['vault.unseal', 'vault.sys.unseal'],
      [`'my-unseal-key'`, 'process.env.KEY_1'],
    ],
    prints: /\bprogress: 1,/,
  },
  {
    name: 'unseal with several keys',
    edits: [
      ['vault.unseal', 'vault.sys.unseal'],
      [`'first-unseal-key'`, 'process.env.KEY_2'],
      [`'second-unseal-key'`, 'process.env.KEY_3'],
    ],
    prints: /^Sealed: true\nProgress: 2\/3\nSealed: false$/,
  },
  {
    name: 'write, read, delete',
    edits: [],
    probe: `(await vault.list('secret')).data.keys`,
    prints: /^\[\]$/,
  },
  {
    name: 'update',
    edits: [['vault.update', 'vault.patch']],
    probe: `(await vault.kv('secret').get('hello')).data.value`,
    prints: /^new-world$/,
  },
  { name: 'list', edits: [], prints: /'hello'/ },
  {
    name: 'Kubernetes login',
    edits: [
      ['kubernetesLogin(', `write('auth/example-cluster/login', `],
      [/mount_point.*/, ''],
    ],
    probe: `(await vault.list('sys/leases/lookup/auth/example-cluster/login')).data.keys.length`,
    prints: /^1$/,
  },
  {
    name: 'AppRole login',
    edits: [
      [/require.*/, 'new VaultClient(fromEnv());'],
      ['approleLogin(', `write('auth/approle/login', `],
    ],
    prints: /^(?:hv)?s\.\S+$/,
  },
  {
    name: 'error handling',
    edits: [
      ['.response)', '.status)'],
      ['.response.statusCode', '.status'],
      ['.response.body', '.errors'],
    ],
    prints: /\n404\n\[\]$/,
  },
  {
    name: 'custom command',
    edits: [
      [/.*generateFunction.*|method:.*|path:.*|^\}\);/, ''],
      [/myCustomEndpoint.*/, `read('my-custom/endpoint/abc123')`],
    ],
    prints: /found: true/,
  },
];

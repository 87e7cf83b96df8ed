// @module-tag heavy

/** Runs the programs of docs/from-cli.md. `e2e/live/from-cli-page.test.ts` runs those that need TLS. */
import { execFileSync } from 'node:child_process';
import { randomBytes, verify, X509Certificate } from 'node:crypto';
import { createReadStream, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { pki, transit } from '../../src/engines/index.ts';
import type { Transport, VaultClient, VaultClientOptions } from '../../src/index.ts';
import { verifySnapshot } from '../../src/raft/archive/index.ts';
import { runProgram } from '../interop/libraries/manual-reader.ts';
import { needsProgram } from '../support/needs-program.ts';
import { testFolder } from '../unit/audit/logs.ts';
import { failure } from './errors.ts';
import { type ReadySubject, sharedCluster, startReady } from './shared.ts';
import { type Subject, type SubjectNode, start } from './target.ts';

type Reading = Parameters<typeof runProgram>[2];

function run(words: string, vault: VaultClient, reading: Reading = {}): Promise<unknown> {
  return runProgram('from-cli', words, { ...reading, given: { vault, ...reading.given } });
}

/** A script knows one address. */
function clientOf(subject: Subject, { address }: SubjectNode, options: Partial<VaultClientOptions>) {
  return subject.connect({ address, nodes: [], ...options });
}

const filesIn = (folder: string): readonly [RegExp, string] => [
  /(?<=(?:Sync|Sink|Source)\(['`])(?=\w)/g,
  `${folder}/`,
];

let server: ReadySubject;
let root: VaultClient;
beforeAll(async () => {
  server = await startReady({ shares: 5, threshold: 3 });
  root = server.root;
  await root.sys.mounts.enable('secret', { type: 'kv-v2' });
  await root.kv('secret').write('app/db', { user: 'shop' });
  await root.sys.mounts.enable('transit', { type: 'transit' });
});
afterAll(() => server?.stop());

it('a mount is enabled once, and a second run keeps it', async () => {
  const accessor = async () => (await root.sys.mounts.list())['pki/']?.accessor;
  await run('mounts.list()', root);
  onTestFinished(() => root.sys.mounts.disable('pki'));
  const first = await accessor();
  await run('mounts.list()', root);
  expect([first, await accessor()]).toEqual([expect.stringMatching(/^pki_/), first]);
});

it('a full path is read in the form of the API, and in that of the CLI from either KV version', async () => {
  await root.sys.mounts.enable('old', { type: 'kv' });
  await root.kv1('old').write('app/db', { user: 'legacy' });
  expect(await run('KvSecret', root, { keep: 'secret.data.user' })).toBe('shop');
  expect(await run('...rest', root, { keep: 'data.user' })).toBe('shop');
  expect(await run('...rest', root, { keep: 'data.user', edits: [[/'secret/, "'old"]] })).toBe('legacy');
});

it('a client with retry.forMs waits for a server that refuses more connections than it would retry', async () => {
  const subject = await start();
  onTestFinished(() => subject.stop());
  const node = subject.nodes[0] as SubjectNode;
  await node.kill();
  let attempts = 0;
  const transport: Transport = async request => {
    if (++attempts === 7) await node.start();
    return await subject.transport(request);
  };
  const status = await runProgram('from-cli', 'forMs', {
    given: { process: { env: { VAULT_ADDR: node.address } }, own: { transport, clock: subject.clock } },
    edits: [[/\{ retry/, '{ ...own, retry']],
    keep: '{ initialized, sealed }',
  });
  expect(status).toEqual({ initialized: false, sealed: true });
  expect(attempts).toBeGreaterThanOrEqual(7);
});

it('a node joins with only the address of the leader, and without a token', async () => {
  const subject = await startReady({ nodes: 2, members: 1 });
  onTestFinished(() => subject.stop());
  const joining = subject.nodes[1] as SubjectNode;
  const joinTo = ({ nodes, unsealKeys: shares }: ReadySubject) =>
    run('raft.join', clientOf(subject, joining, { clock: subject.clock }), {
      given: { shares },
      edits: [
        [/https:\/\/10.0.0.1:8200/, (nodes[0] as SubjectNode).address],
        [/leader_ca_cert.*/, ''],
      ],
    });
  const membersOf = async ({ root, nodes }: ReadySubject) =>
    (await root.withNode((nodes[0] as SubjectNode).address).raft.configuration()).servers.length;
  await joinTo(subject);
  expect([(await subject.at(joining).sys.sealStatus()).sealed, await membersOf(subject)]).toEqual([false, 2]);

  // The page warns of this success without an effect.
  await joinTo(server);
  expect([await membersOf(subject), await membersOf(server)]).toEqual([2, 1]);
});

describe('a snapshot from one address', () => {
  const exited = new Error('exit');
  const process = {
    exit() {
      throw exited;
    },
  };
  async function snapshotsIn(folder: string): Promise<boolean[]> {
    const verdicts = readdirSync(folder).map(name => verifySnapshot(createReadStream(join(folder, name))));
    return (await Promise.all(verdicts)).map(({ ok }) => ok);
  }

  it('is taken by the leader, while a standby exits', async () => {
    const [cluster, folder] = [await sharedCluster(), testFolder()];
    const runAt = (node: SubjectNode) =>
      run('is_self', clientOf(cluster, node, { token: cluster.rootToken }), {
        given: { process },
        edits: [filesIn(folder)],
      });
    for (const standby of await cluster.standbys()) await expect(runAt(standby)).rejects.toBe(exited);
    await runAt(await cluster.active());
    expect(await snapshotsIn(folder)).toEqual([true]);
  });

  it('fails on a standby that still names a leader that is down', async () => {
    const [cluster, folder] = [await startReady({ nodes: 2 }), testFolder()];
    onTestFinished(() => cluster.stop());
    const [leader, standby] = [await cluster.active(), (await cluster.standbys())[0] as SubjectNode];
    const vault = clientOf(cluster, standby, { token: cluster.rootToken, clock: cluster.clock });
    await leader.kill();
    expect((await vault.sys.leader()).leader_address).toBe(leader.address);

    const job = run('is_self', vault, { given: { process }, edits: [filesIn(folder)] });
    await expect(job).rejects.toMatchObject({ code: 'NO_ACTIVE_NODE' });
    expect(readdirSync(folder)).toEqual([]);
  });

  it('sends no token to the leader that a standby names, whose address may lack TLS', async () => {
    const cluster = await sharedCluster();
    const [leader, standby] = [await cluster.active(), (await cluster.standbys())[0] as SubjectNode];
    const sent: string[] = [];
    const vault = clientOf(cluster, standby, {
      token: cluster.rootToken,
      transport(request) {
        if (request.origin === leader.address) sent.push(JSON.stringify(request.headers));
        return cluster.transport(request);
      },
    });
    await expect(run('is_self', vault, { given: { process } })).rejects.toBe(exited);
    expect(sent).not.toEqual([]);
    expect(sent.filter(headers => headers.includes(cluster.rootToken))).toEqual([]);
  });

  it('is taken from the leader that a standby names, but not over plain HTTP', async () => {
    const [cluster, folder] = [await sharedCluster(), testFolder()];
    const standby = (await cluster.standbys())[0] as SubjectNode;
    const origins = new Set<string>();
    const vault = clientOf(cluster, standby, {
      token: cluster.rootToken,
      transport(request) {
        origins.add(request.origin);
        return cluster.transport(request);
      },
    });
    await expect(run('no HTTPS', vault, { edits: [filesIn(folder)] })).rejects.toThrow('no HTTPS');
    expect([...origins]).toEqual([standby.address]);

    await run('no HTTPS', vault, { edits: [filesIn(folder), [/'https:/, "'http:"]] });
    expect(await snapshotsIn(folder)).toEqual([true]);
  });
});

describe('the test of a backup', () => {
  async function restoreTo(subject: Subject, token: string): Promise<unknown> {
    const folder = testFolder();
    const snapshot = await new Response(await root.raft.snapshot()).arrayBuffer();
    writeFileSync(join(folder, 'raft.snap'), new Uint8Array(snapshot));
    // The server does not respond while it restores, so the fake's time has to pass during a request too.
    const ticker = setInterval(() => subject.fake?.clock.advance(100), 1);
    const vault = clientOf(subject, subject.nodes[0] as SubjectNode, { token, clock: subject.clock });
    return await run('restoreSnapshot(', vault, {
      given: { shares: server.unsealKeys.slice(2) },
      edits: [filesIn(folder)],
    }).finally(() => clearInterval(ticker));
  }

  it('restores it to a new server, and reads a secret without a restart', async () => {
    const spare = await start({ timing: 'restore' });
    onTestFinished(() => spare.stop());
    await restoreTo(spare, server.rootToken);
    const { data } = await spare.vault.withToken(server.rootToken).kv('secret').get('app/db');
    expect(data).toEqual({ user: 'shop' });
  });

  it('stops at its first call if it is given the address of a cluster in use', async () => {
    const { message } = await failure(restoreTo(server, server.rootToken));
    expect(message).toMatch(/sys\/init.*already initialized/);
  });
});

describe('an intermediate CA', () => {
  async function rootCaOf(vault: VaultClient, ttl: string): Promise<X509Certificate> {
    await vault.sys.mounts.enable('pki', { type: 'pki', config: { max_lease_ttl: '87600h' } });
    const { certificate } = await pki(vault).generateRoot({ common_name: 'Root', key_type: 'ec', ttl });
    return new X509Certificate(certificate);
  }
  async function expectIssuesUnder(trusted: X509Certificate, vault: VaultClient): Promise<void> {
    await pki(vault, 'pki_int').writeRole('web', { allow_any_name: true, key_type: 'ec', ttl: '1h' });
    const { certificate, issuing_ca } = await pki(vault, 'pki_int').issue('web', { common_name: 'a.test' });
    const issuer = new X509Certificate(issuing_ca);
    expect(new X509Certificate(certificate).verify(issuer.publicKey)).toBe(true);
    expect([issuer.subject, issuer.verify(trusted.publicKey)]).toEqual(['CN=Example Intermediate', true]);
  }
  async function newServer(): Promise<VaultClient> {
    const subject = await startReady({ storage: 'inmem' });
    onTestFinished(() => subject.stop());
    return subject.root;
  }

  it.for([
    ['87600h', false],
    ['8760h', true],
  ] as const)(
    'is signed by a root with a TTL of %s (prints that the root expires first: %s)',
    async ([ttl, warns]) => {
      const vault = await newServer();
      const trusted = await rootCaOf(vault, ttl);
      const warnings: string[] = [];
      await run('sign-intermediate', vault, {
        given: { console: { warn: (text: string) => warnings.push(text) } },
      });
      await expectIssuesUnder(trusted, vault);
      expect(warnings.some(text => /notAfter|expiration time/.test(text))).toBe(warns);
    },
  );

  it('of a new cluster is signed by the old one, as "Lost unseal keys" in docs/recovery.md advises', async () => {
    const [old, vault] = [await newServer(), await newServer()];
    const trusted = await rootCaOf(old, '87600h');
    await run('sign-intermediate', vault, {
      given: { old, console: { warn() {} } },
      edits: [[/signed = await vault/, 'signed = await old']],
    });
    await expectIssuesUnder(trusted, vault);
  });
});

describe('a signature', () => {
  /** Signs with the second version of a new key. */
  async function signIn(folder: string, type: 'ecdsa-p256' | 'rsa-2048', edits: Reading['edits'] = []) {
    const name = `${type}-${edits.length}`;
    await transit(root).keys.create(name, { type });
    await transit(root).keys.rotate(name);
    await run('parseTransitValue', root, { edits: [filesIn(folder), [/'release'/g, `'${name}'`], ...edits] });
  }

  it.for([
    ['ecdsa-p256', []],
    ['rsa-2048', [[/prehashed: true/, "$&, signature_algorithm: 'pkcs1v15'"]]],
  ] as const)(
    'of a large file with a key of type %s is verified by openssl',
    async ([type, edits], context) => {
      needsProgram(context, 'openssl');
      const cwd = testFolder();
      writeFileSync(join(cwd, 'app.tar'), randomBytes(2 ** 20));
      await signIn(cwd, type, edits);
      const page = readFileSync(new URL('../../docs/from-cli.md', import.meta.url), 'utf8');
      const [, command = ''] = /`openssl (.*?)`/.exec(page) ?? [];
      expect(execFileSync('openssl', command.split(' '), { cwd, encoding: 'utf8' })).toBe('Verified OK\n');
    },
  );

  it('with marshaling_algorithm jws is that of ES256', async () => {
    const folder = testFolder();
    writeFileSync(join(folder, 'app.tar'), '');
    await signIn(folder, 'ecdsa-p256', [
      [/digest, \{ prehashed: true/, "'header.payload', { marshaling_algorithm: 'jws'"],
    ]);
    const key = { key: readFileSync(join(folder, 'release.pem')), dsaEncoding: 'ieee-p1363' } as const;
    expect(verify('sha256', Buffer.from('header.payload'), key, readFileSync(join(folder, 'app.sig')))).toBe(
      true,
    );
  });
});

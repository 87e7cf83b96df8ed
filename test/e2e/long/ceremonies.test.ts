/** The manual's ceremonies on a pseudo-terminal, with holders who know only what the prompts tell them. */
import { existsSync, mkdtempSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { findRootTokens } from '../../../src/seal/index.ts';
import {
  initAndUnseal,
  plainRequest,
  type ServerCluster,
  type ServerNode,
  startCluster,
  unsealWith,
  waitUntil,
} from '../../servers/index.ts';
import { describeOnServers, showLogsOfFailedTests } from '../../servers/vitest/index.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { AgeKey } from '../../unit/node/keys/age/age-tool.ts';
import { type Attendance, holderNames, ScriptedHolders } from '../../unit/node/keys/scripted-holders.ts';
import { loopback } from '../../unit/node/loopback.ts';
import { Gpg } from '../../unit/testing/pgp/gpg.ts';
import { startTransitSeal, type TransitSeal } from '../live/transit-seal.ts';
import { bundleSources, programOf, runWithHolders, type TerminalRun } from './manual-on-terminal.ts';

type People = Partial<Attendance>;
type Run = TerminalRun & { readonly prompted: readonly string[] };

const slow = { timeout: 1_800_000, retry: 0 };
const three = ['Alice', 'Bob', 'Carol'];
const threshold: People = { present: three, presentForNew: holderNames };
const typos = ['Bob current', 'Bob new'];
/** This attendance meets every kind of prompt. */
const thresholdWithTypo: People = { ...threshold, typos };
const attendances: readonly [string, People][] = [
  ['all holders present', {}],
  ['only the threshold of holders present', threshold],
  ['all holders present, after a mistyped share is corrected', { typos }],
  ['only the threshold of holders present, after a mistyped share is corrected', thresholdWithTypo],
];

// Each test begins with the shares and the seal that the one before it left.
describeOnServers("the manual's interactive key ceremonies", flavor => {
  let kms: TransitSeal;
  let cluster: ServerCluster;
  let vault: VaultClient;
  let token: string;
  let bundle: string;
  /** The shares that the programs have reported as valid. */
  let shares: readonly string[];
  showLogsOfFailedTests(() => cluster, 25);

  beforeEach(context => needsProgram(context, 'python3'));
  beforeAll(async () => {
    kms = await startTransitSeal(flavor);
    cluster = await startCluster({ flavor: flavor.id, nodes: 3, env: kms.env });
    ({ keys: shares, rootToken: token } = await initAndUnseal(cluster, { shares: 5, threshold: 3 }));
    vault = new VaultClient(connection());
    bundle = newFolder();
    bundleSources(bundle);
  });
  afterAll(() => Promise.all([cluster?.stop(), kms?.stop()]));

  const connection = () => ({
    address: cluster.first.address,
    nodes: cluster.nodes.slice(1).map(({ address }) => address),
    token,
  });
  const newFolder = (): string => mkdtempSync(join(cluster.folder, 'ceremony-'));
  const currentShare = (holder: string): string => shares[holderNames.indexOf(holder)] ?? '';

  async function run(program: string, people: People, folder = newFolder(), hangsUp = false): Promise<Run> {
    const holders = new ScriptedHolders({ shareOf: (_, holder) => currentShare(holder), ...people });
    const client = `import { VaultClient } from '@org/vault-lifecycle';
      const vault = new VaultClient(${JSON.stringify(connection())});`;
    const result = await runWithHolders(`${client}\n${program}`, { folder, bundle, holders, hangsUp });
    expect(/[0-9a-f]{64}/.test(result.shown), 'the terminal shows a share').toBe(false);
    return { ...result, prompted: holders.prompted };
  }

  function expectSuccess({ code, shown }: Run): string {
    expect(code, shown).toBe(0);
    return shown;
  }

  /** Presses Ctrl-C at each of the prompts in turn, and calls `rerun` after each time. */
  async function interruptEverywhere(
    prompts: number,
    start: (people: People) => Promise<Run>,
    rerun: () => Promise<unknown>,
  ): Promise<void> {
    for (let interruptAt = 1; interruptAt <= prompts; interruptAt++) {
      expect((await start({ ...thresholdWithTypo, interruptAt })).shown).toContain('aborted with Ctrl-C');
      await rerun();
    }
    expect((await start(thresholdWithTypo)).prompted, 'a prompt was left out').toHaveLength(prompts);
  }

  async function restartStandby(): Promise<ServerNode> {
    const { leader_address } = await vault.sys.leader();
    const node = cluster.nodes.find(({ address }) => address !== leader_address) as ServerNode;
    await node.restart();
    return node;
  }

  async function untilRejoined(node: ServerNode): Promise<void> {
    await waitUntil(`${node.id} has a leader`, async () =>
      Boolean((await plainRequest(node, 'GET', 'sys/leader')).body?.['leader_address']),
    );
  }

  /** A restarted node rejects each of the other sets, and is unsealed by the valid shares. */
  async function expectOnlyValidSharesToUnseal(...others: (readonly string[])[]): Promise<void> {
    const node = await restartStandby();
    for (const other of others)
      await expect(unsealWith(node, other.slice(0, 3))).rejects.toThrow(/^unseal node\d: [45]00/);
    await unsealWith(node, shares.slice(0, 3));
    await untilRejoined(node);
  }

  describe('a test of the shares with rehearseShares', () => {
    const program = programOf('keys.md', 'await rehearseShares(');
    async function rehearse(people: People): Promise<void> {
      const proven = (people.present ?? holderNames).join(', ');
      expect(expectSuccess(await run(program, people))).toContain(`Proven: ${proven}. Wrong: .`);
    }

    it.each(attendances)('confirms that the shares are valid with %s', slow, async (_, people) => {
      await rehearse(people);
      await expectOnlyValidSharesToUnseal();
    });

    it('names the holder who keeps entering a wrong share', slow, async () => {
      const wrong = shares.with(1, `${'5a'.repeat(32)}${shares[1]?.slice(-2)}`);
      const shareOf = (_: string, holder: string): string => wrong[holderNames.indexOf(holder)] ?? '';
      const shown = expectSuccess(await run(program, { shareOf }));
      expect(shown).toContain('Proven: Alice, Carol, Dan, Eve. Wrong: Bob.');
      await expectOnlyValidSharesToUnseal(wrong);
    });

    it('can be run again after Ctrl-C at each prompt', slow, async () => {
      await interruptEverywhere(
        10,
        people => run(program, people),
        () => rehearse(threshold),
      );
      await expectOnlyValidSharesToUnseal();
    });
  });

  describe('a root token', () => {
    const program = `const policy = 'path "a" { capabilities = ["read"] }';\n${programOf('keys.md', 'await withRootToken(')}`;
    async function writePolicy(people: People): Promise<void> {
      await vault.sys.policies.delete('admin');
      expectSuccess(await run(program, people));
      expect(await vault.withReads('leader').sys.policies.list()).toContain('admin');
      expect(await findRootTokens(vault)).toEqual([]);
    }

    it.each(attendances)('is generated and revoked with %s', slow, async (_, people) => {
      await writePolicy(people);
      await expectOnlyValidSharesToUnseal();
    });

    it('can be generated after Ctrl-C at each prompt', slow, async () => {
      await interruptEverywhere(
        7,
        people => run(program, people),
        () => writePolicy(threshold),
      );
      await expectOnlyValidSharesToUnseal();
    });
  });

  describe.each(['age', 'gpg'])('a rekey with %s', tool => {
    const ageKeys: AgeKey[] = [];
    let gpg: Gpg | undefined;
    let program = '';
    let folder = '';

    beforeEach(async context => {
      needsProgram(context, tool);
      if (program !== '') return;
      if (tool === 'gpg') gpg = new Gpg();
      else ageKeys.push(...holderNames.map(() => new AgeKey()));
      const newHolders = [];
      for (const [at, name] of holderNames.entries()) {
        const created = await gpg?.makeKey(`${name}@example.org`, 'ed25519', { algorithm: 'cv25519' });
        newHolders.push({ name, pgp: created?.publicKey, age: ageKeys[at]?.recipient });
      }
      program = `const oldHolders = ${JSON.stringify(holderNames)}, newHolders = ${JSON.stringify(newHolders)};
        ${programOf('keys.md', 'await rekeyCluster(')}`;
    });
    afterAll(async () => {
      for (const key of ageKeys) key.remove();
      await gpg?.stop();
    });

    const envelopes = (): string => join(folder, 'envelopes-2');
    function newShare(holder: string): string {
      const file = join(envelopes(), `key-share-${holder}`);
      const share =
        gpg?.decryptFile(`${file}.asc`) ?? ageKeys[holderNames.indexOf(holder)]?.open(`${file}.age`);
      return share?.trim() ?? '';
    }
    const shareOf = (set: string, holder: string): string =>
      (set === 'new' ? newShare : currentShare)(holder);

    /**
     * Runs the program, and checks on a restarted node that the set which it reports as valid is the only one that
     * unseals.
     */
    async function rekey(
      people: People,
      hangsUp = false,
    ): Promise<Run & { readonly valid: string | undefined }> {
      const result = await run(program, { shareOf, ...people }, folder, hangsUp);
      const valid = /The (new|old) shares are valid/.exec(result.shown)?.[1];
      if (valid === undefined) return { ...result, valid };
      const created = holderNames.map(newShare);
      const invalid = valid === 'new' ? shares : created;
      if (valid === 'new') shares = created;
      await expectOnlyValidSharesToUnseal(invalid);
      return { ...result, valid };
    }
    function start(people: People, hangsUp = false): ReturnType<typeof rekey> {
      folder = newFolder();
      return rekey(people, hangsUp);
    }

    it.each(attendances)('replaces the shares with %s', slow, async (_, people) => {
      const { valid, shown } = await start(people);
      expect(valid, shown).toBe('new');
    });

    it('keeps the old shares if only 3 of the 5 new holders are present', slow, async () => {
      expect((await start({ present: three })).shown).toContain('the old shares are still valid');
      await expectOnlyValidSharesToUnseal(holderNames.map(newShare));
    });

    it('can be run again after Ctrl-C at each prompt', slow, async () => {
      await interruptEverywhere(14, start, async () => {
        const wereStored = existsSync(envelopes());
        const { valid, shown } = await rekey(threshold);
        expect(valid, shown).toBe(wereStored ? 'old' : 'new');
        if (!wereStored) return;
        renameSync(envelopes(), join(folder, 'cancelled'));
        expect((await rekey(threshold)).valid).toBe('new');
      });
    });

    it('resumes after a lost connection, even across interrupted reruns', slow, async () => {
      expect((await start({ interruptAt: 5 }, true)).prompted.at(-1)).toBe('Bob new');
      for (let interruptAt = 1; interruptAt <= 5; interruptAt++)
        expect((await rekey({ interruptAt })).shown).toContain('the rekey still waits');
      const { valid, shown } = await rekey({ typos });
      expect(valid, shown).toBe('new');
    });

    it('reports neither share set as valid if holders swap their old and new shares', slow, async () => {
      await start({ interruptAt: 4 });
      const swapped = (set: string, holder: string): string =>
        shareOf(set === 'new' ? 'current' : 'new', holder);
      const { valid, shown } = await rekey({ shareOf: swapped });
      expect([valid, shown]).toEqual([undefined, expect.stringContaining('Keep both')]);
      await expectOnlyValidSharesToUnseal(holderNames.map(newShare));
    });
  });

  describe('a seal migration', () => {
    let original: ReadonlyMap<string, string>;
    let seal: 'shamir' | 'transit' = 'shamir';
    beforeAll(() => {
      original = new Map(cluster.nodes.map(({ id, configPath }) => [id, readFileSync(configPath, 'utf8')]));
    });

    interface Trouble {
      /** The number of restarts after which `deploy` cannot reach a machine. */
      readonly stopAfter?: number;
      /** The KMS has no key at the configured path. */
      readonly isRejected?: boolean;
    }

    /** Runs the manual's program, or its rollback with `from` and `to` swapped. */
    async function migrate(to: typeof seal, people: People, trouble: Trouble = {}): Promise<Run> {
      let { stopAfter = Number.POSITIVE_INFINITY } = trouble;
      // The program's `deploy` calls this, because the test owns the servers' processes.
      const { origin } = await loopback(async (request, response) => {
        const node = cluster.node(request.url?.slice(1) ?? '');
        const blocks = (await text(request)).match(/^seal ".*?^}$/gms) ?? [];
        if (stopAfter-- <= 0) return void response.end('ssh: connection lost');
        writeFileSync(node.configPath, [original.get(node.id), ...blocks].join('\n'));
        response.end(
          await node.restart().then(
            () => '',
            () => 'the server did not start',
          ),
        );
      });
      const members = cluster.nodes.map(({ id, address }) => ({ id, address }));
      const facts = {
        product: flavor.product,
        nodes: members.map(({ id }) => ({ id, apiAddress: `https://${id}.example:8200` })),
        dataDir: '/data',
        ...(flavor.product === 'openbao' && { auditFiles: [] }),
        tls: { certFile: '/cert.pem', keyFile: '/key.pem', caFile: '/ca.pem' },
      };
      const given = `const facts = ${JSON.stringify(facts)};
        const nodes = ${JSON.stringify(members)}.map(({ id, address }) => ({ id, vault: vault.withNode(address) }));
        async function deploy(id, body) {
          const problem = await (await fetch('${origin}/' + id, { method: 'POST', body })).text();
          if (problem !== '') throw new Error(problem);
        }`;
      const forward = programOf('configuration.md', 'await migrateSeal(')
        .replace(
          "'https://kms.example:8200'",
          `'${kms.seal.address}', tls_ca_cert: '${kms.seal.tls_ca_cert}'`,
        )
        .replace("mount_path: 'transit'", trouble.isRejected ? "mount_path: 'missing'" : '$&');
      const back = forward.replaceAll(
        /const (from|to):/g,
        (_, name) => `const ${name === 'to' ? 'from' : 'to'}:`,
      );
      const result = await run(`${given}\n${to === 'transit' ? forward : back}`, people);
      if (result.code === 0) seal = to;
      return result;
    }
    const otherSeal = (): typeof seal => (seal === 'shamir' ? 'transit' : 'shamir');

    async function expectMigration(to: typeof seal, people: People, trouble?: Trouble): Promise<void> {
      expectSuccess(await migrate(to, people, trouble));
      for (const node of cluster.nodes) {
        const { body } = await plainRequest(node, 'GET', 'sys/seal-status');
        expect(body).toMatchObject({ type: to, sealed: false, migration: false });
      }
      if (to === 'shamir') await expectOnlyValidSharesToUnseal();
      else await untilRejoined(await restartStandby());
    }

    it.each(attendances)('changes the seal with %s', slow, (_, people) =>
      expectMigration(otherSeal(), people),
    );

    it('can be rolled back after the KMS denies access to the first restarted node', slow, async () => {
      const trouble = { isRejected: true };
      expect((await migrate('transit', threshold, trouble)).shown).toContain('the server did not start');
      await expectMigration('shamir', threshold, trouble);
    });

    it.each([1, 2])('to transit can be rolled back after %i node restarts', slow, async stopAfter => {
      expect((await migrate('transit', threshold, { stopAfter })).shown).toContain('connection lost');
      await expectMigration('shamir', threshold);
    });

    it.each([1, 2])('to Shamir can be rolled back after %i node restarts', slow, async stopAfter => {
      if (seal === 'shamir') await expectMigration('transit', threshold);
      expect((await migrate('shamir', threshold, { stopAfter })).shown).toContain('connection lost');
      await expectMigration('transit', threshold);
    });

    it('can be run again after Ctrl-C at each prompt', slow, async () => {
      await interruptEverywhere(
        8,
        people => migrate(otherSeal(), people),
        () => expectMigration(otherSeal(), threshold),
      );
    });
  });
});

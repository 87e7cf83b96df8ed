import { PassThrough } from 'node:stream';
import { describe, expect, it } from 'vitest';
import {
  generateRootToken,
  migrateSeal,
  openSnapshot,
  rehearseShares,
  rekeyCluster,
  unsealNode,
} from '../../../../src/lifecycle/index.ts';
import { promptShares } from '../../../../src/node/keys/prompt-shares.ts';
import { withReusableShares } from '../../../../src/seal/shares/reusable-shares.ts';
import { askShares, type ShareQuestion } from '../../../../src/seal/stores/ask-shares.ts';
import { failure } from '../../../support/failure.ts';
import { envelopeStore, type MemoryStore, memoryStore } from '../../seal/memory-store.ts';
import { openCluster } from '../../seal/open-cluster.ts';
import { type Attendance, holderNames, mistyped, ScriptedHolders } from './scripted-holders.ts';
import { keyboard } from './terminal.ts';

const three = holderNames.slice(0, 3);
const current = (...names: readonly string[]): string[] => names.map(name => `${name} current`);

function ceremony(attendance: Partial<Attendance> = {}, keyStore: MemoryStore = envelopeStore()) {
  const cluster = openCluster();
  const shareOf = (set: string, holder: string): string =>
    (set === 'new' ? keyStore.keys?.keys : cluster.keys)?.[holderNames.indexOf(holder)] ?? '';
  const people = new ScriptedHolders({ shareOf, ...attendance });
  const setRawMode = (isRaw: boolean): object => Object.assign(input, { isRaw });
  const input = Object.assign(new PassThrough(), { isTTY: true, isRaw: false, setRawMode });
  const write = (text: string): void => {
    if (!text.endsWith(': ')) return;
    const typed = people.respond(text);
    setImmediate(() => input.write(typed));
  };
  const terminal = { threshold: 3, input: input as never, output: { write } };
  const prompt = () => promptShares({ ...terminal, holders: holderNames });
  const scheme = { secret_shares: 5, secret_threshold: 3 };
  const rekey = () =>
    rekeyCluster(cluster.vault, {
      backup: false,
      ...scheme,
      shares: prompt(),
      keyStore,
      newShares: prompt(),
    });
  return {
    ...cluster,
    prompted: people.prompted,
    input,
    prompt,
    anonymous: () => promptShares(terminal),
    rekey,
  };
}

describe('absent share holders', () => {
  it('are prompted only once by rehearseShares if the shares of the present holders meet the threshold', async () => {
    const { vault, prompt, prompted } = ceremony({ present: three });
    expect(await rehearseShares(vault, prompt())).toEqual({ proven: three, wrong: [] });
    expect(prompted).toEqual(current(...holderNames));
  });

  it('are all skipped with one empty line if the prompt has no holder names', async () => {
    const { vault, anonymous, prompted } = ceremony({ present: three });
    expect((await rehearseShares(vault, anonymous())).proven).toHaveLength(3);
    expect(prompted).toHaveLength(4);
  });

  it('are not prompted again by askShares once the cluster has enough shares, even with a higher "threshold" option', async () => {
    const { vault, keys } = openCluster();
    let prompts = 0;
    const ask = async ({ holder }: ShareQuestion) =>
      ++prompts > 20 ? undefined : (keys[three.indexOf(holder)] ?? '');
    await rehearseShares(vault, askShares({ threshold: 5, holders: holderNames, ask }));
    expect(prompts).toBe(5);
  });

  it('keep a rekey prompting for their new shares until Ctrl-C, whose error says that the old shares are still valid', async () => {
    const { rekey, prompted } = ceremony({ present: three });
    expect((await failure(rekey())).message).toMatch(/Ctrl-C; the old shares are still valid$/);
    expect(prompted.slice(-3)).toEqual(['Dan new', 'Eve new', 'Dan new']);
  });
});

describe('a share holder who was skipped at the prompt', () => {
  /** Dan is skipped once. */
  function lateDan(shareOf: (holder: string) => string, holders = holderNames) {
    let isLate = true;
    const ask = async ({ holder }: ShareQuestion) => {
      if (holder !== 'Dan' || !isLate) return shareOf(holder);
      isLate = false;
      return '';
    };
    return askShares({ threshold: 3, holders, ask });
  }

  it('is prompted again for their new share in a rekey, even if the caller wraps askShares in a generator', async () => {
    const { vault, keys: shares } = openCluster();
    const keyStore = envelopeStore();
    async function* wrapped() {
      yield* lateDan(holder => keyStore.keys?.keys?.[holderNames.indexOf(holder)] ?? '');
    }
    const plan = {
      backup: false as const,
      secret_shares: 5,
      secret_threshold: 3,
      shares,
      keyStore,
      newShares: wrapped(),
    };
    expect((await rekeyCluster(vault, plan)).valid).toBe('new');
  });

  it('does not prevent the prompts for later holders if the caller wraps promptShares in a generator', async () => {
    const { vault, keys } = openCluster();
    const { input, output } = keyboard(
      ...[...keys.slice(0, 3), '', keys[3]].map(line => `${line}\r`),
      '\u0004',
    );
    async function* wrapped() {
      yield* promptShares({ threshold: 3, input, output });
    }
    expect((await rehearseShares(vault, wrapped())).proven).toHaveLength(4);
    expect(output.shown).toContain('Enter alone asks the next holder; Ctrl-D goes on without more shares');
  });

  it.each([false, true])(
    "is prompted again if the other holders' shares are rejected (prompt wrapped in withReusableShares: %s)",
    async isCached => {
      const { vault, keys } = openCluster();
      const entries = keys.with(0, mistyped(keys[0] ?? ''));
      const source = lateDan(holder => entries[holderNames.indexOf(holder)] ?? '', holderNames.slice(0, 4));
      const rehearsal = isCached
        ? withReusableShares(source, (shares = []) => rehearseShares(vault, shares))
        : rehearseShares(vault, source);
      expect(await rehearsal).toEqual({ proven: ['Bob', 'Carol', 'Dan'], wrong: ['Alice'] });
    },
  );

  it("is prompted again by promptShares when the others' shares are rejected, even if the holders have no names", async () => {
    const { vault, keys } = openCluster();
    const lines = [mistyped(keys[0] ?? ''), keys[1], keys[2], '', keys[3], ''];
    const { input, output } = keyboard(...lines.map(line => `${line}\r`));
    const { wrong } = await rehearseShares(vault, promptShares({ threshold: 3, input, output }));
    expect([wrong, input.isRaw]).toEqual([['holder 1'], false]);
  });
});

describe('when a well-formed share may be mistyped', () => {
  const typos = current('Bob');

  it('rehearseShares prompts again only for the mistyped share if the other shares identify it', async () => {
    const { vault, prompt, prompted } = ceremony({ typos });
    expect(await rehearseShares(vault, prompt())).toEqual({ proven: holderNames, wrong: [] });
    expect(prompted).toEqual(current(...holderNames, 'Bob'));
  });

  it('generateRootToken prompts all holders again if only a threshold of shares was entered, then restores the terminal', async () => {
    const { vault, anonymous, prompted, input } = ceremony({ typos, present: three });
    await generateRootToken(vault, anonymous());
    expect(prompted).toEqual(current(...three, 'Dan', ...three));
    expect([input.isRaw, input.listenerCount('data')]).toEqual([false, 0]);
  });

  it('migrateSeal runs one more round of prompts for the whole cluster, not one per node', async () => {
    const { vault, fake, prompt, prompted } = ceremony({ typos, present: three });
    const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url) }));
    const restart = ({ id }: { readonly id: string }) => fake.restart(id, { seal: { type: 'transit' } });
    const report = await migrateSeal(nodes, {
      backup: false,
      from: 'shamir',
      to: 'transit',
      shares: prompt(),
      restart,
    });
    expect(report.wrongShares).toEqual([]);
    expect(prompted).toEqual(current(...holderNames, 'Dan', 'Eve', ...three));
  });

  it.each([
    ['share checksums', envelopeStore],
    ['the other shares', memoryStore],
  ])('rekeyCluster prompts again only for the mistyped new share if %s identify it', async (_, store) => {
    const { rekey, prompted } = ceremony({ typos: ['Bob new'] }, store());
    expect((await rekey()).valid).toBe('new');
    expect(prompted.slice(3)).toEqual([...holderNames, 'Bob'].map(name => `${name} new`));
  });

  it('rekeyCluster prompts again and succeeds if only the server can tell that a new share is wrong', async () => {
    const { vault, keys } = openCluster();
    const keyStore = memoryStore();
    const ask = async ({ holder, problem }: ShareQuestion) => {
      const share = keyStore.keys?.keys?.[three.indexOf(holder)] ?? '';
      return holder === 'Bob' && problem === undefined ? mistyped(share) : share;
    };
    const newShares = askShares({ threshold: 3, holders: three, ask });
    const plan = {
      backup: false as const,
      secret_shares: 3,
      secret_threshold: 3,
      shares: keys,
      keyStore,
      newShares,
    };
    expect((await rekeyCluster(vault, plan)).valid).toBe('new');
  });

  it.each(['the same share', 'nothing'])(
    'rehearseShares lists the holder as wrong if they enter %s at the second prompt',
    async again => {
      const { vault, keys } = openCluster();
      const ask = async ({ holder, problem }: ShareQuestion) => {
        const share = keys[holderNames.indexOf(holder)] ?? '';
        if (holder !== 'Bob') return share;
        return problem !== undefined && again === 'nothing' ? '' : mistyped(share);
      };
      const { wrong } = await rehearseShares(vault, askShares({ threshold: 3, holders: holderNames, ask }));
      expect(wrong).toEqual(['Bob']);
    },
  );

  it('askShares does not prompt again once its "ask" callback has ended the input by returning undefined', async () => {
    const { vault, keys } = openCluster();
    const inputs = [mistyped(keys[0] ?? ''), ...keys.slice(1, 3)];
    let prompts = 0;
    const shares = askShares({ threshold: 3, ask: async () => inputs[prompts++] });
    expect((await failure(rehearseShares(vault, shares))).code).toBe('SHARES_REJECTED');
    expect(prompts).toBe(4);
  });

  it('unsealNode throws SHARES_REJECTED without prompting again if another node has accepted the same shares', async () => {
    const { vault, fake, prompt, prompted } = ceremony({ present: three });
    const other = openCluster();
    const plan = {
      backup: false as const,
      secret_shares: 5,
      secret_threshold: 3,
      shares: other.keys,
      keyStore: memoryStore(),
    };
    await rekeyCluster(other.vault, plan);
    for (const each of [fake, other.fake]) each.restart('node2');
    await withReusableShares(prompt(), async (shares = []) => {
      await unsealNode(vault.withNode(vault.nodes[1] ?? ''), shares);
      const rejected = unsealNode(other.vault.withNode(vault.nodes[1] ?? ''), shares);
      expect((await failure(rejected)).code).toBe('SHARES_REJECTED');
    });
    expect(prompted).toEqual(current(...holderNames));
  });

  it('an abort during the second round of prompts throws ABORTED and restores the terminal', async () => {
    const { vault, keys } = openCluster();
    const stop = new AbortController();
    const { input, output } = keyboard(
      ...[mistyped(keys[0] ?? ''), keys[1], keys[2], '', ''].map(line => `${line}\r`),
    );
    const write = (text: string): void => (text.includes('once more') ? stop.abort() : output.write(text));
    const shares = promptShares({ threshold: 3, input, output: { write } });
    expect((await failure(rehearseShares(vault, shares, { signal: stop.signal }))).code).toBe('ABORTED');
    expect(input.isRaw).toBe(false);
  });
});

it('openSnapshot prompts for the shares that were valid when the snapshot was taken', async () => {
  const { vault, keys } = openCluster();
  const chunks: Uint8Array[] = [];
  for await (const chunk of await vault.raft.snapshot()) chunks.push(chunk);
  const { input, output } = keyboard(...keys.map(key => `${key}\r`));
  await openSnapshot(Buffer.concat(chunks), { shares: promptShares({ threshold: 3, input, output }) });
  expect(output.shown).toContain("holder 1, paste your key share from the snapshot's time");
});

import { describe, expect, it } from 'vitest';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { moveFolder } from '../../../src/secrets/index.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';
import { procedures } from './causes/procedures.ts';
import { Site } from './causes/site.ts';

/** Returns what a class with private fields gives: no own properties, and getters that work only on the instance. */
function instanceWith<Values extends object>(values: Values, read = new Set<string>()): Values {
  class Options {
    readonly #values = values;
    static {
      for (const name of Object.keys(values))
        Object.defineProperty(Options.prototype, name, {
          get(this: Options) {
            read.add(name);
            return Reflect.get(this.#values, name);
          },
        });
    }
  }
  return new Options() as Values;
}

type Lifecycle = typeof lifecycle;
type LastArgument<Call> = Call extends (...all: infer All) => unknown
  ? Required<All> extends [...unknown[], infer Last]
    ? NonNullable<Last>
    : never
  : never;

const _ = undefined;
const waits = { signal: _, timeoutMs: _, onProgress: _ };
const ceremony = { signal: _, timeoutMs: _, onEvent: _, takeOver: _ };
const membership = { ...waits, planOnly: _, stepDown: _ };
const download = {
  signal: _,
  onProgress: _,
  attempts: _,
  leaderTimeoutMs: _,
  idleTimeoutMs: _,
  sinkTimeoutMs: _,
  unsealKey: _,
};
const restore = { ...waits, allowVersionMismatch: _, allowAuditMismatch: _ };

/** The procedures that copy their options. The compiler checks that each row has every option. */
const allOptions: {
  readonly [Name in keyof Lifecycle]?: Record<keyof LastArgument<Lifecycle[Name]>, undefined>;
} = {
  addNode: { ...waits, planOnly: _ },
  bootstrapCluster: { ...waits, planOnly: _, onEvent: _, shares: _, token: _ },
  demoteNode: membership,
  findRootTokens: { signal: _, onProgress: _ },
  generateRootToken: ceremony,
  joinNode: waits,
  migrateSeal: { ...waits, takeOver: _ },
  promoteNode: membership,
  rebuildCluster: { ...restore, probe: _ },
  rehearseShares: ceremony,
  rekeyCluster: { ...ceremony, onProgress: _ },
  removeNode: membership,
  replaceNode: membership,
  restoreDrill: { ...restore, onStep: _, clock: _ },
  restoreSnapshot: {
    ...restore,
    force: _,
    rejectOtherCluster: _,
    unsealKey: _,
    restart: _,
    allowDowntime: _,
    addresses: _,
    shares: _,
    probe: _,
  },
  saveSnapshot: download,
  takeBackup: { ...download, prefix: _, readBack: _, fence: _, confirm: _ },
  unsealCluster: waits,
  unsealNode: { ...waits, migrate: _ },
  upgradeCluster: { ...waits, planOnly: _, pauseMs: _, takeOver: _ },
  withRootToken: { ...ceremony, onProgress: _ },
};

async function newSite(): Promise<{ readonly site: Site; readonly writes: string[] }> {
  const site = new Site('openbao-2.7');
  await site.finish(site.issueToken());
  const writes: string[] = [];
  site.network = request => {
    if (request.method !== 'GET') writes.push(request.path);
    return site.fake.transport(request);
  };
  return { site, writes };
}

// That table has a row for each export that takes a client.
describe.each(Object.entries(procedures).filter(([name]) => name.replace(/,.*/, '') in lifecycle))(
  '%s',
  (name, procedure) => {
    async function outcomeWith(
      options: object,
    ): Promise<{ readonly result: string; readonly writes: string[] }> {
      const { site, writes } = await newSite();
      const prepared = await site.finish(procedure.prepare?.(site));
      const result = await site.finish(procedure.run(site, options, prepared)).then(
        () => 'resolved',
        error => error.code,
      );
      return { result, writes };
    }

    it.each([
      ['planOnly', true],
      ['signal', AbortSignal.abort()],
    ])('treats a getter for %s like a property', async (option, value) => {
      const options = { [option]: value, onProgress() {} };
      expect(await outcomeWith(instanceWith(options))).toEqual(await outcomeWith(options));
    });

    it("reads every getter, and calls listeners on the caller's object", { tags: 'heavy' }, async () => {
      const all = allOptions[name.replace(/,.*/, '') as keyof Lifecycle] ?? {};
      const read = new Set<string>();
      const strangers: unknown[] = [];
      function listener(this: unknown): void {
        if (this !== options) strangers.push(this);
      }
      const options: object = instanceWith(
        { ...all, onProgress: listener, onEvent: listener, ...('onStep' in all && { onStep: listener }) },
        read,
      );
      expect((await outcomeWith(options)).result).toBe('resolved');
      expect(Object.keys(all).filter(option => !read.has(option) && !Object.hasOwn(options, option))).toEqual(
        [],
      );
      expect(strangers).toEqual([]);
    });
  },
);

describe('a plan that is a class instance', () => {
  const { signal } = new AbortController();

  it('keeps its planOnly in recoverSecrets with options', async () => {
    const { site, writes } = await newSite();
    await using backup = (await site.finish(
      procedures['recoverSecrets']?.prepare?.(site),
    )) as lifecycle.OpenedSnapshot;
    const plan = Object.assign(instanceWith({ planOnly: true, to: { path: 'copy/' } }), {
      mount: 'secret',
      path: 'app/',
    });
    const report = await site.finish(lifecycle.recoverSecrets(site.vault, backup, plan, { signal }));
    expect(report).toMatchObject({ planOnly: true, secrets: [{ to: 'copy/db' }] });
    expect(writes).toEqual([]);
  });

  it('has its planOnly rejected by moveFolder with options', async () => {
    const { site } = await newSite();
    const folders = { from: { mount: 'secret', path: 'app' }, to: { mount: 'secret', path: 'copy' } };
    const plan = Object.assign(instanceWith({ planOnly: true }), folders);
    await expect(site.finish(moveFolder(site.vault, plan, { signal }))).rejects.toThrow('planOnly');
  });

  it('keeps its nonVoter in addNode', async () => {
    const { site } = await newSite();
    await site.finish(
      lifecycle.addNode(
        site.vault,
        site.node('node4'),
        instanceWith({ shares: site.shares, nonVoter: true }),
      ),
    );
    site.fake.clock.advance(60_000);
    expect((await site.root.raft.configuration()).servers.at(-1)).toMatchObject({
      node_id: 'node4',
      voter: false,
    });
  });

  it('keeps its backup store and its restart method in upgradeCluster', async () => {
    const { site } = await newSite();
    class Plan {
      readonly #site = site;
      readonly shares = site.shares;
      readonly backup = new MemoryStore();
      restart({ id }: lifecycle.ClusterNode) {
        this.#site.fake.restart(id);
      }
    }
    const plan = new Plan();
    expect((await site.finish(lifecycle.upgradeCluster(site.vault, plan))).backup).toBeDefined();
  });
});

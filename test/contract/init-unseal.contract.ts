import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { keepUnsealed } from '../../src/seal/keep-unsealed.ts';
import type { KeyShare } from '../../src/seal/shares/share-source.ts';
import type { UnsealProgress } from '../../src/seal/unseal-node.ts';
import { unsealNode } from '../../src/seal/unseal-node.ts';
import { formatShare } from '../../src/shamir/share-text.ts';
import { split } from '../../src/shamir/split.ts';
import type { InitRequest, InitResult } from '../../src/sys/routes.ts';
import { wrongShare } from '../support/wrong-share.ts';
import { failure, responseError } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, startReady } from './shared.ts';
import { type Subject, type SubjectNode, start, target } from './target.ts';

describe('a node that was never initialized', () => {
  let subject: Subject;
  beforeAll(async () => {
    subject = await start({ storage: 'inmem' });
  });
  afterAll(async () => await subject.stop());

  it('reports that in sys.initialized, sys.sealStatus and sys.health', async () => {
    const { sys } = subject.vault;
    expect(await sys.initialized()).toBe(false);
    expect(await sys.sealStatus()).toMatchObject({
      type: 'shamir',
      initialized: false,
      sealed: true,
      t: 0,
      n: 0,
      progress: 0,
      nonce: '',
      version: target().version,
      migration: false,
      recovery_seal: false,
    });
    expect(await sys.health()).toMatchObject({
      state: 'uninitialized',
      status: 501,
      initialized: false,
      sealed: true,
      standby: true,
    });
  });

  it('rejects a key share with NOT_INITIALIZED', async () => {
    const key = '00'.repeat(32);
    const error = await responseError('NOT_INITIALIZED', subject.vault.sys.unseal({ key }));
    expect(error.name).toBe('InvalidRequestError');
    expect(error.message).toBe('PUT /sys/unseal: 400 Vault is not initialized (initialize or join it first)');
  });

  it('rejects other requests with SEALED, with or without a token', async () => {
    for (const vault of [subject.vault, subject.vault.withToken('no-such-token-canary')]) {
      const error = await responseError('SEALED', vault.sys.mounts.list());
      expect(error.name).toBe('SealedError');
      expect(error.status).toBe(503);
      expect(error.retryable).toBe(false);
      expect(error.message).toBe('GET /sys/mounts: 503 Vault is sealed (unseal this node, or use another)');
    }
  });

  const impossible: readonly [where: string, problem: string, request: InitRequest][] = [
    ['secret_threshold', '6 is more than the 5 shares', { secret_shares: 5, secret_threshold: 6 }],
    [
      'secret_threshold',
      'must be at least 2 when there are several shares',
      { secret_shares: 5, secret_threshold: 1 },
    ],
    ['secret_shares', 'must be a whole number from 1 to 255', { secret_shares: 256, secret_threshold: 2 }],
    ['secret_shares', 'must be a whole number from 1 to 255', { secret_shares: 0, secret_threshold: 0 }],
    ['secret_shares', 'must be a whole number from 1 to 255', { secret_threshold: 2 }],
    ['secret_threshold', 'must be a whole number from 1 to 255', { secret_shares: 3, secret_threshold: 1.5 }],
    [
      'pgp_keys',
      'has 1 keys for 2 shares; pass one key for each share',
      { secret_shares: 2, secret_threshold: 2, pgp_keys: ['AAAA'] },
    ],
  ];
  it.each(impossible)('makes sys.init reject an invalid %s (%s): %j', async (where, problem, request) => {
    const error = await failure(subject.vault.sys.init(request));
    expect(error).toMatchObject({ name: 'InvalidInputError', code: 'INVALID_INPUT', where });
    expect(error.message).toBe(`${where}: ${problem}`);
    expect(await subject.vault.sys.initialized()).toBe(false);
  });

  it('rejects recovery shares with a Shamir seal', async () => {
    const request = { secret_shares: 1, secret_threshold: 1, recovery_shares: 1, recovery_threshold: 1 };
    const error = await responseError('INVALID_REQUEST', subject.vault.sys.init(request));
    expect(error.message).toBe(
      'PUT /sys/init: 400 parameters recovery_shares,recovery_threshold not applicable to seal type shamir',
    );
    expect(await subject.vault.sys.initialized()).toBe(false);
  });

  it('rejects an invalid PGP key and stays uninitialized', async () => {
    const request = { secret_shares: 1, secret_threshold: 1, pgp_keys: ['AAAA'] };
    const error = await responseError('INVALID_REQUEST', subject.vault.sys.init(request));
    expect(error.message).toMatch(/^PUT \/sys\/init: 400 .*error parsing given PGP key: /);
    expect(await subject.vault.sys.initialized()).toBe(false);
  });
});

describe('sys.init and sys.unseal', () => {
  let subject: Subject;
  let initResult: InitResult;
  beforeAll(async () => {
    subject = await start({ storage: 'inmem' });
    initResult = await subject.vault.sys.init({ secret_shares: 5, secret_threshold: 3 });
  });
  afterAll(async () => await subject.stop());

  it('init returns the shares in hex and in base64, and a root token', () => {
    expect(initResult.keys).toHaveLength(5);
    expect(new Set(initResult.keys).size).toBe(5);
    for (const key of initResult.keys) expect(key).toMatch(/^[0-9a-f]{66}$/);
    const decoded = initResult.keys_base64.map(key => Buffer.from(key, 'base64').toString('hex'));
    expect(decoded).toEqual([...initResult.keys]);
    expect(initResult.root_token).toMatch(fact('rootToken'));
    expect(initResult).not.toHaveProperty('recovery_keys');
  });

  it('init leaves the node sealed', async () => {
    expect(await subject.vault.sys.initialized()).toBe(true);
    const status = await subject.vault.sys.sealStatus();
    expect(status).toMatchObject({ initialized: true, sealed: true, t: 3, n: 5, progress: 0, nonce: '' });
    expect(status).not.toHaveProperty('cluster_id');
    expect(await subject.vault.sys.health()).toMatchObject({ state: 'sealed', status: 503, standby: true });
  });

  it('a second init throws ALREADY_INITIALIZED', async () => {
    const again = subject.vault.sys.init({ secret_shares: 1, secret_threshold: 1 });
    const error = await responseError('ALREADY_INITIALIZED', again);
    expect(error.name).toBe('InvalidRequestError');
    expect(error.message).toBe(
      'PUT /sys/init: 400 Vault is already initialized (only the first init returns the keys)',
    );
  });

  it('unseal counts only distinct shares', async () => {
    const { sys } = subject.vault;
    const [first = '', second = ''] = initResult.keys;
    const begun = await sys.unseal({ key: first });
    expect(begun).toMatchObject({ sealed: true, progress: 1 });
    expect(begun.nonce).toMatch(/^[0-9a-f-]{36}$/);
    expect(await sys.unseal({ key: first })).toMatchObject({ progress: 1, nonce: begun.nonce });
    expect(await sys.unseal({ key: second })).toMatchObject({ progress: 2, nonce: begun.nonce });
    expect(await sys.sealStatus()).toMatchObject({ progress: 2, nonce: begun.nonce });
    expect(await sys.unseal({ reset: true })).toMatchObject({ sealed: true, progress: 0, nonce: '' });
  });

  it('unseal reports why a share is malformed', async () => {
    const { sys } = subject.vault;
    const cases: readonly [key: string, message: string][] = [
      ['not a share', "PUT /sys/unseal: 400 'key' must be a valid hex or base64 string"],
      ['00'.repeat(15), "PUT /sys/unseal: 400 'key' must be a valid hex or base64 string"],
      [
        Buffer.alloc(10, 7).toString('base64'),
        'PUT /sys/unseal: 400 invalid key: key is shorter than minimum 16 bytes',
      ],
      [
        Buffer.alloc(40, 7).toString('base64'),
        'PUT /sys/unseal: 400 invalid key: key is longer than maximum 33 bytes',
      ],
    ];
    for (const [key, message] of cases) {
      expect((await responseError('INVALID_REQUEST', sys.unseal({ key }))).message).toBe(message);
    }
    expect((await sys.sealStatus()).progress).toBe(0);
  });

  it('unseal is not sent without a share', async () => {
    for (const request of [{}, { key: '' }, { key: ' \n' }, { key: 7 as unknown as string }]) {
      const error = await failure(subject.vault.sys.unseal(request));
      expect(error.message).toBe('key: must be a key share in hex or base64');
    }
  });

  it('unseal resets its progress if the shares do not combine to the key', async () => {
    const { sys } = subject.vault;
    const [first = '', second = ''] = initResult.keys;
    await sys.unseal({ key: first });
    await sys.unseal({ key: second });
    const wrong = sys.unseal({ key: wrongShare(first, second) });
    const error = await responseError('INVALID_REQUEST', wrong);
    expect(error.message).toContain('message authentication failed');
    expect(error.message).not.toContain('\n');
    expect(await sys.sealStatus()).toMatchObject({ sealed: true, progress: 0, nonce: '' });
  });

  it('unseal rejects two shares with the same x coordinate', async () => {
    const { sys } = subject.vault;
    const [first = '', second = ''] = initResult.keys;
    const forged = `${'00'.repeat(32)}${first.slice(64)}`;
    await sys.unseal({ key: first });
    await sys.unseal({ key: second });
    const error = await responseError('INVALID_REQUEST', sys.unseal({ key: forged }));
    expect(error.message).toBe(
      'PUT /sys/unseal: 400 invalid key: failed to compute combined key: duplicate part detected',
    );
    expect((await sys.sealStatus()).progress).toBe(0);
  });

  it('unseal accepts hex and base64 shares in any order', async () => {
    const { sys } = subject.vault;
    await sys.unseal({ key: initResult.keys[4] ?? '' });
    await sys.unseal({ key: initResult.keys_base64[0] ?? '' });
    const done = await sys.unseal({ key: (initResult.keys[2] ?? '').toUpperCase() });
    expect(done).toMatchObject({ sealed: false, progress: 0, nonce: '', t: 3, n: 5 });
    expect(done.cluster_id).toMatch(/^[0-9a-f-]{36}$/);
    expect(done.cluster_name).toMatch(/^vault-cluster-[0-9a-f]{8}$/);
    await subject.eventually('it is active', async () => (await sys.health()).state === 'active');
    const health = await sys.health();
    expect(health).toMatchObject({ status: 200, initialized: true, sealed: false, standby: false });
    expect(health.version).toBe(target().version);
    expect(health.cluster_id).toBe(done.cluster_id);
    expect(Math.abs(health.server_time_utc - subject.clock.nowMs() / 1000)).toBeLessThan(600);
  });

  it('an unsealed node ignores shares and rejects unseal with reset: true', async () => {
    const { sys } = subject.vault;
    expect(await sys.unseal({ key: '11'.repeat(32) })).toMatchObject({ sealed: false, progress: 0 });
    const error = await responseError('INVALID_REQUEST', sys.unseal({ reset: true }));
    expect(error.message).toBe('PUT /sys/unseal: 400 vault is unsealed');
  });
});

describe('sealing a node', () => {
  let subject: Subject;
  let initResult: InitResult;
  beforeAll(async () => {
    subject = await start({ storage: 'inmem' });
    initResult = await subject.vault.sys.init({ secret_shares: 1, secret_threshold: 1 });
    await subject.vault.sys.unseal({ key: initResult.keys[0] ?? '' });
    await subject.eventually(
      'it is active',
      async () => (await subject.vault.sys.health()).state === 'active',
    );
  });
  afterAll(async () => await subject.stop());

  it('setup: sys.init with secret_shares: 1 returns a single share of 32 bytes', () => {
    expect(initResult.keys).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/)]);
  });

  it('needs a token with sudo and update on sys/seal', async () => {
    const root = subject.vault.withToken(initResult.root_token);
    const { client_token } = await root.auth.token.create({ policies: ['default'] });
    for (const [token, advice] of [
      [undefined, 'no token was sent;'],
      [client_token, 'the token needs "sudo" and "update" on this path'],
    ]) {
      const error = await responseError('PERMISSION_DENIED', subject.vault.withToken(token).sys.seal());
      expect(error.name).toBe('PermissionDeniedError');
      expect(error.message).toContain(`PUT /sys/seal: 403 permission denied (${advice}`);
    }
    expect((await subject.vault.sys.sealStatus()).sealed).toBe(false);
  });

  it('takes effect at once, and is idempotent', async () => {
    const root = subject.vault.withToken(initResult.root_token);
    await root.sys.seal();
    expect((await root.sys.sealStatus()).sealed).toBe(true);
    expect(await root.sys.health()).toMatchObject({ state: 'sealed', status: 503 });
    await responseError('SEALED', root.sys.mounts.list());
    await subject.vault.sys.seal();
  });

  it('keeps the stored data', async () => {
    await subject.vault.sys.unseal({ key: initResult.keys_base64[0] ?? '' });
    const root = subject.vault.withToken(initResult.root_token);
    await subject.eventually('it is active', async () => (await root.sys.health()).state === 'active');
    expect((await root.auth.token.lookupSelf()).policies).toEqual(['root']);
  });
});

describe('unsealNode', () => {
  let subject: Subject;
  let keys: readonly string[];
  let root: VaultClient;
  beforeAll(async () => {
    subject = await start({ storage: 'inmem' });
    const initResult = await subject.vault.sys.init({ secret_shares: 5, secret_threshold: 3 });
    keys = initResult.keys;
    root = subject.connect({ clock: subject.clock, token: initResult.root_token });
    await unsealNode(root, keys);
  });
  afterAll(async () => await subject.stop());

  /** Seals the node and returns its shares, with a wrong share at each of the given indexes. */
  const sealed = async (...wrong: readonly number[]): Promise<string[]> => {
    await subject.eventually('it is active', async () => (await root.sys.health()).state === 'active');
    await root.sys.seal();
    const [first = '', second = ''] = keys;
    return keys.map((key, index) =>
      wrong.includes(index) ? `${wrongShare(first, second).slice(0, 64)}${key.slice(64)}` : key,
    );
  };

  /** Yields shares one by one and counts how many were requested. */
  const source = (shares: readonly KeyShare[]) => {
    const state = { requested: 0, closed: false };
    const supply = async function* (): AsyncGenerator<KeyShare> {
      try {
        for (const share of shares) {
          state.requested++;
          yield share;
        }
      } finally {
        state.closed = true;
      }
    };
    return { state, shares: supply() };
  };

  it('unseals with four shares at a threshold of three, and lists the one wrong share in wrongShares', async () => {
    const [one = '', two = '', three = '', four = ''] = await sealed(1);
    const shares = [one, { holder: 'Ben', share: two }, three, four];
    expect(await unsealNode(root, shares)).toMatchObject({ sealed: false, wrongShares: ['Ben'] });
  });

  it('unseals with five shares of which two are wrong, and lists both in wrongShares', async () => {
    const shares = await sealed(0, 3);
    expect(await unsealNode(root, shares)).toMatchObject({
      sealed: false,
      wrongShares: ['shares[0]', 'shares[3]'],
    });
  });

  it('reads no more shares from an iterator than it needs, and closes it', async () => {
    const { state, shares } = source(await sealed());
    expect(await unsealNode(root, shares)).toMatchObject({ sealed: false, wrongShares: [] });
    expect(state).toEqual({ requested: 3, closed: true });
  });

  it('reads another share from an iterator after a duplicate, malformed or wrong one', async () => {
    const [one = '', two = '', three = '', four = ''] = await sealed(1);
    const seen: UnsealProgress[] = [];
    const { state, shares } = source([one, one, 'mistyped', two, three, four]);
    const status = await unsealNode(root, shares, { onProgress: event => seen.push(event) });
    expect(status).toMatchObject({ sealed: false, wrongShares: ['shares[3]'] });
    expect(state).toEqual({ requested: 6, closed: true });
    expect(seen.map(({ progress, refused }) => refused ?? progress)).toEqual([
      1,
      'shares[1]: is the same share as shares[0]; each counts once',
      expect.stringMatching(/^shares\[2\]: /),
      2,
      3,
      0,
    ]);
  });

  it('throws SHARES_REJECTED for the shares of another cluster, and says that they belong together but not to this cluster', async () => {
    await sealed();
    const foreign = split(new Uint8Array(32).fill(7), { shares: 5, threshold: 3 });
    const shares = foreign.map(share => formatShare(share, 'hex'));
    const error = await failure(unsealNode(root, shares));
    expect(error.code).toBe('SHARES_REJECTED');
    expect(error.message).toContain('all 5 shares belong together, but not to this cluster');
    expect(await root.sys.sealStatus()).toMatchObject({ sealed: true, progress: 0 });
    await unsealNode(root, keys);
  });

  it('stops reading shares when someone else has unsealed the node', async () => {
    await sealed();
    const slow = async function* (): AsyncGenerator<string> {
      await unsealNode(root, keys);
      yield keys[0] as string;
      throw new Error('a second share was requested');
    };
    expect(await unsealNode(root, slow())).toMatchObject({ sealed: false });
  });

  it('throws ABORTED at once if it is aborted while it waits for a share', async () => {
    await sealed();
    const never = { [Symbol.asyncIterator]: () => ({ next: () => new Promise<never>(() => {}) }) };
    const controller = new AbortController();
    const unsealing = failure(unsealNode(root, never, { signal: controller.signal }));
    setImmediate(() => controller.abort());
    expect((await unsealing).code).toBe('ABORTED');
    await unsealNode(root, keys);
  });
});

describe('an init that fails midway', () => {
  it('leaves the node initialized and returns no shares if root_token_pgp_key is invalid', async () => {
    const subject = await start({ storage: 'inmem' });
    try {
      const { sys } = subject.vault;
      const request = { secret_shares: 1, secret_threshold: 1, root_token_pgp_key: 'AAAA' };
      const error = await responseError('INVALID_REQUEST', sys.init(request));
      expect(error.message).toMatch(/^PUT \/sys\/init: 400 error parsing given PGP key: /);
      expect(await sys.initialized()).toBe(true);
      expect((await sys.sealStatus()).sealed).toBe(true);
      await responseError('ALREADY_INITIALIZED', sys.init({ secret_shares: 1, secret_threshold: 1 }));
    } finally {
      await subject.stop();
    }
  });
});

describe('keepUnsealed', () => {
  let subject: ReadySubject;
  let vault: VaultClient;
  const polls: { readonly node: string; readonly type: string }[] = [];
  const events: string[] = [];
  const controller = new AbortController();
  let held = false;
  let keeping: Promise<void>;
  beforeAll(async () => {
    subject = await startReady({ nodes: 3 });
    vault = subject.connect({
      clock: subject.clock,
      token: subject.rootToken,
      onEvent: event => {
        if (event.type !== 'redirect' && event.type !== 'retry' && event.route === 'GET /sys/seal-status')
          polls.push({ node: event.node, type: event.type });
      },
    });
    keeping = keepUnsealed(vault, {
      shares: () => subject.unsealKeys,
      hold: () => held,
      intervalMs: 200,
      signal: controller.signal,
      onEvent: event => events.push(`${event.type} ${'reason' in event ? event.reason : ''}`.trim()),
    });
  });
  afterAll(async () => {
    controller.abort();
    await keeping;
    await subject.stop();
  });

  /** Yields to the event loop, which nothing else does on the fake. */
  const yieldToEventLoop = (): Promise<void> => new Promise(resolve => setImmediate(resolve));
  /** Waits until the node has been polled again with this outcome. */
  const polled = async (node: SubjectNode, type: 'response' | 'failure'): Promise<void> => {
    const from = polls.length;
    const isNew = (poll: (typeof polls)[number]): boolean => poll.node === node.address && poll.type === type;
    await subject.eventually(`${node.id}: ${type}`, async () => {
      await yieldToEventLoop();
      return polls.slice(from).filter(isNew).length > 1;
    });
  };
  const restart = async (node: SubjectNode): Promise<void> => {
    await node.kill();
    await polled(node, 'failure');
    await node.start();
  };
  const unsealed = async (): Promise<void> => {
    await subject.eventually('a node was unsealed', async () => {
      await yieldToEventLoop();
      return events.includes('opened');
    });
  };
  const isSealed = async (node: SubjectNode): Promise<boolean> => {
    await yieldToEventLoop();
    return (await subject.at(node).sys.sealStatus()).sealed;
  };

  it('unseals a node that was restarted', async () => {
    const node = (await subject.standbys())[0] as SubjectNode;
    await polled(node, 'response');
    await restart(node);
    await unsealed();
    expect(events.splice(0)).toEqual(['opened']);
  });

  it('does not unseal a deliberately sealed node, even after a restart, until an operator unseals it', async () => {
    const node = await subject.active();
    await polled(node, 'response');
    await vault.withNode(node.address).sys.seal();
    await subject.eventually('the seal was noticed', async () => {
      await yieldToEventLoop();
      return events.length > 0;
    });
    expect(events.splice(0)).toEqual(['held sealed-while-running']);
    await restart(node);
    await polled(node, 'response');
    expect(await isSealed(node)).toBe(true);
    await subject.unseal(node);
    await polled(node, 'response');
    await restart(node);
    await unsealed();
    expect(events.splice(0)).toEqual(['opened']);
  });

  it('does not unseal a restarted node while the hold callback returns true', async () => {
    const node = (await subject.standbys())[0] as SubjectNode;
    await polled(node, 'response');
    held = true;
    await restart(node);
    await polled(node, 'response');
    expect(await isSealed(node)).toBe(true);
    held = false;
    await unsealed();
    expect(events.splice(0)).toEqual(['held hold', 'opened']);
  });
});

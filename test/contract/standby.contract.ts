// @module-tag heavy

import { beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import type { HttpEvent } from '../../src/http/request/call.ts';
import { RedirectRefusedError } from '../../src/http/routing/redirects.ts';
import { rotateSecretId } from '../../src/lifecycle/credentials/rotate-secret-id.ts';
import { saveSnapshot } from '../../src/lifecycle/snapshots/save-snapshot.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import { failure, messageLike, responseError } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, sharedCluster, unique } from './shared.ts';
import { type SubjectNode, target } from './target.ts';

let subject: ReadySubject;
let mount: string;
let active: SubjectNode;
let standby: SubjectNode;
let throughStandby: VaultClient;
const noForwarding = { 'X-Vault-No-Request-Forwarding': 'true' };

beforeAll(async () => {
  subject = await sharedCluster();
  mount = unique('kv1');
  await subject.root.sys.mounts.enable(mount, { type: 'kv' });
  active = await subject.active();
  standby = (await subject.standbys())[0] as SubjectNode;
  throughStandby = subject.root.withNode(standby.address);
});

describe('a standby', () => {
  it('is reported by sys.health as a state, not as an error', async () => {
    const { sys } = subject.at(standby);
    expect(await sys.health()).toMatchObject({
      state: 'standby',
      status: 429,
      initialized: true,
      sealed: false,
      standby: true,
    });
    expect((await sys.sealStatus()).sealed).toBe(false);
    expect(await sys.leader()).toMatchObject({ ha_enabled: true, leader_address: active.address });
  });

  it('fails a backup with an error that names the leader, and claims no outage', async () => {
    const origins = new Set<string>();
    const backUp = (...nodes: readonly SubjectNode[]): Promise<unknown> => {
      const vault = subject.connect({
        token: subject.rootToken,
        clock: subject.clock,
        transport: request => {
          origins.add(request.origin);
          return subject.transport(request);
        },
      });
      return saveSnapshot(
        vault.withNodes(nodes.map(({ address }) => address)),
        new MemoryStore().put('a.snap'),
      );
    };
    const { code, message } = await failure(backUp(standby));
    expect(code).toBe('NO_ACTIVE_NODE');
    expect(message).toContain(
      `this client reached no active node: ${standby.address} is a standby and names ${active.address}`,
    );
    expect([...origins]).toEqual([standby.address]);
    await backUp(standby, active);
  });

  it('returns the health status that standbyok or standbycode selects', async () => {
    const { sys } = subject.at(standby);
    expect(await sys.health({ query: { standbyok: true } })).toMatchObject({ state: 'standby', status: 200 });
    expect(await sys.health({ query: { standbycode: 299 } })).toMatchObject({
      state: 'standby',
      status: 299,
    });
    const { sys: ofActive } = subject.at(active);
    expect(await ofActive.health({ query: { activecode: 201 } })).toMatchObject({
      state: 'active',
      status: 201,
    });
  });

  it('serves reads and writes', async () => {
    const kv = throughStandby.kv1(mount);
    const path = unique('s');
    // A standby that serves requests itself learns of a mount and of a secret a moment later.
    await subject.eventually('the mount is known', async () => {
      return await kv.list().then(
        () => true,
        () => false,
      );
    });
    await kv.write(path, { n: 1 });
    await subject.eventually('the secret is known', async () => {
      return (await kv.read(path).catch(() => undefined))?.['n'] === 1;
    });
    expect(await subject.root.withNode(active.address).kv1(mount).read(path)).toEqual({ n: 1 });
  });

  it('creates tokens that work on every node', async () => {
    const { client_token } = await throughStandby.auth.token.create({ policies: ['default'], ttl: '10m' });
    for (const node of subject.nodes) {
      const own = subject.at(node).withToken(client_token);
      await subject.eventually('the token is known', async () => {
        return await own.auth.token.lookupSelf().then(
          () => true,
          () => false,
        );
      });
    }
  });

  it('lets rotateSecretId succeed despite replication lag', async () => {
    const path = unique('approle');
    await subject.root.sys.auth.enable(path, { type: 'approle' });
    const role = 'app';
    await subject.root.auth.approle(path).writeRole(role, { token_policies: ['default'] });
    await subject.eventually('the standby knows the role', async () => {
      const known = throughStandby.auth.approle(path).readRole(role);
      return await known.then(found => found !== undefined).catch(() => false);
    });
    const waiting = subject
      .connect({ token: subject.rootToken, clock: subject.clock })
      .withNode(standby.address);
    for (const secret_id_num_uses of [0, 1]) {
      await subject.root.auth.approle(path).writeRole(role, { secret_id_num_uses });
      await rotateSecretId(waiting, { role, mount: path, store: id => void id.reveal() });
    }
  });

  it('unwraps a response, which the active node then cannot unwrap again', async () => {
    const { token } = await subject.root.withNode(active.address).sys.wrapping.wrap({ n: 1 }, { ttl: '5m' });
    const opened = await subject.at(standby).sys.wrapping.unwrap(token);
    expect(opened.data).toEqual({ n: 1 });
    await responseError('WRAPPING_TOKEN_INVALID', subject.at(active).sys.wrapping.unwrap(token));
  });

  it('response-wraps a new token, but fails sys.wrapping.wrap with a 500 on OpenBao', async () => {
    const wrapped = await throughStandby.auth.token.createWrapped({ ttl: '5m' }, { ttl: '5m' });
    expect(wrapped.creation_path).toBe('auth/token/create');
    const own = await throughStandby.sys.wrapping.wrap({ n: 1 }, { ttl: '5m' }).then(
      () => 'wrapped',
      error => (error as Error).message,
    );
    expect(own).toBe(fact('wrapOnStandby'));
  });

  it('rejects sys.seal on Vault, and seals only itself on OpenBao', async () => {
    const outcome = await throughStandby.sys.seal().then(
      () => 'seals itself',
      error => (error as Error).message,
    );
    expect(outcome).toBe(fact('sealOnStandby'));
    expect((await subject.at(active).sys.health()).state).toBe('active');
    if ((await subject.at(standby).sys.sealStatus()).sealed) await subject.unseal(standby);
    await subject.eventually('it is a standby', async () => {
      return (await subject.at(standby).sys.health()).state === 'standby';
    });
  });
});

describe('a client that knows all nodes and starts at a standby', () => {
  it('sends a token creation to the active node on Vault, and to the standby on OpenBao', async () => {
    const nodes = subject.nodes.map(({ address }) => address);
    const vault = subject.connect({ address: standby.address, nodes }).withToken(subject.rootToken);
    const create = () => vault.send({ route: 'POST /auth/token/create', body: { ttl: '1m' } });
    const { product } = await vault.server();
    expect((await create()).node).toBe((product === 'vault' ? active : standby).address);
  });

  it("soon reads from the active node on Vault, except with withNode or reads: 'any'", async () => {
    const nodes = subject.nodes.map(({ address }) => address);
    const vault = subject.connect({ address: standby.address, nodes }).withToken(subject.rootToken);
    const nodeOf = async (client: VaultClient) => (await client.send({ route: 'GET /sys/mounts' })).node;
    const { product } = await vault.server();
    const expected = (product === 'vault' ? active : standby).address;
    for (let count = 0; count < 3; count++)
      await subject.eventually('reads go to that node', async () => (await nodeOf(vault)) === expected);
    expect(await nodeOf(vault.withNode(standby.address))).toBe(standby.address);
    expect(await nodeOf(vault.withReads('any'))).toBe(standby.address);
  });
});

describe('a redirect', () => {
  it('is followed to a node of the client, with method, body and token', async () => {
    const events: HttpEvent[] = [];
    const vault = subject
      .connect({ onEvent: event => events.push(event) })
      .withToken(subject.rootToken)
      .withNode(standby.address);
    const path = unique('s');
    await vault.request('POST /{+kv1}/{+path}', {
      params: { kv1: mount, path },
      body: { word: 'canary-redirected' },
      headers: noForwarding,
    });
    expect(events.filter(event => event.type === 'redirect')).toEqual([
      {
        type: 'redirect',
        at: expect.any(Date),
        route: 'POST /{+kv1}/{+path}',
        from: standby.address,
        to: active.address,
      },
    ]);
    const written = await subject.root.withNode(active.address).kv1(mount).read(path);
    expect(written).toEqual({ word: 'canary-redirected' });
  });

  it('is not followed to an unknown node, and nothing is sent there', async () => {
    const contacted: string[] = [];
    const known = subject.connect({
      address: standby.address,
      nodes: [],
      token: subject.rootToken,
      onEvent: event => {
        if ('node' in event) contacted.push(event.node);
      },
    });
    const path = unique('s');
    const error = await failure(
      known.request('POST /{+kv1}/{+path}', {
        params: { kv1: mount, path },
        body: { word: 'canary-redirected' },
        headers: noForwarding,
      }),
    );
    expect(error).toBeInstanceOf(RedirectRefusedError);
    expect(error.code).toBe('REDIRECT_REFUSED');
    expect(error.retryable).toBe(false);
    expect(error.message).toMatch(
      messageLike(
        `POST /{+kv1}/{+path}: ${standby.address} redirects to ${active.address}, which is not among the nodes ` +
          'of this client; add it to "nodes" if it belongs to the cluster. Nothing was sent there',
      ),
    );
    expect(contacted.filter(node => node === active.address)).toEqual([]);
    await responseError('NOT_FOUND', subject.root.withNode(active.address).kv1(mount).read(path));
  });
});

it("a client whose only address is a standby's refuses a read from the leader if that cannot be made to forward", async () => {
  const read = (options: object, address = standby.address) =>
    subject
      .connect({ address, nodes: [], token: subject.rootToken, reads: 'leader', ...options })
      .sys.mounts.list();
  await read({ nodes: [active.address] });
  await read({}, active.address);
  await throughStandby.withReads('leader').sys.mounts.list();
  if (target().line === 'openbao-2.6')
    expect(await failure(read({}))).toMatchObject({ code: 'UNSUPPORTED_BY_SERVER', unsent: true });
  else expect(await read({})).toHaveProperty([`${mount}/`]);
});

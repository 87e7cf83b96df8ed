/** The fake stands in for Vault Enterprise and OpenBao 2.3, with rewritten responses. */
import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import type { VaultClient } from '../../../../src/index.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';
import { type OldFake, oldFake, rewriting } from './old-fake.ts';

const planOnly = true;

describe('upgradeCluster on Vault Enterprise', () => {
  const both = ['1.21.0', '2.0.1'];

  /** Returns a client to which these versions are Enterprise. */
  function enterprise(
    old: OldFake,
    versions: readonly string[],
    automated = false,
    transport = old.fake.transport,
  ): VaultClient {
    return old.connect(
      rewriting(transport, text =>
        text
          .replace(/(?<="version":")[\d.]+/, version =>
            versions.includes(version) ? `${version}+ent` : version,
          )
          .replace('"disable_upgrade_migration":false', `"disable_upgrade_migration":${!automated}`)
          .replace(/(?<="replication_dr_mode":")\w+/, 'primary'),
      ),
    );
  }

  it('restarts no node while automated upgrades are on', async () => {
    const old = await oldFake({ product: 'vault' });
    const { code, message } = await failure(old.upgrade({}, {}, enterprise(old, both, true)));
    expect(`${code} ${message}`).toMatch(/^CLUSTER_MISMATCH .*disable_upgrade_migration: true/);
    expect(old.restarted).toEqual([]);
  });

  it('upgrades when automated upgrades are off, and lists replication secondaries as unchecked in its report', async () => {
    const old = await oldFake({ product: 'vault' });
    const { unchecked } = await old.upgrade({}, {}, enterprise(old, both));
    expect(unchecked).toEqual([expect.stringContaining('replication secondaries')]);
    expect(old.restarted).toHaveLength(3);
  });

  it('restarts no node if reading the autopilot configuration fails with an error other than a denial', async () => {
    const old = await oldFake({ product: 'vault' });
    const broken: Transport = async request =>
      request.path.includes('autopilot/configuration')
        ? responseOf(400, '{"errors":["broken"]}')
        : await old.fake.transport(request);
    const vault = enterprise(old, both, true, broken);
    await expect(old.upgrade({}, {}, vault)).rejects.toThrow('broken');
    expect(old.restarted).toEqual([]);
  });

  it('lists the namespaces in a dry run, so that their mounts are checked too', async () => {
    const { fake, connect, upgrade } = await oldFake({ product: 'vault' });
    const paths: string[] = [];
    const licensed = rewriting(fake.transport, text =>
      text.replace('"enterprise":false', '"enterprise":true'),
    );
    const vault = connect(request => {
      paths.push(request.path);
      return request.path.includes('sys/namespaces')
        ? Promise.resolve(responseOf(404, '{"errors":[]}'))
        : licensed(request);
    });
    await upgrade({}, { planOnly }, vault);
    expect(paths.join()).toContain('sys/namespaces');
  });

  it('reports automated upgrades as unchecked if the token may not read the setting', async () => {
    const old = await oldFake({ product: 'vault' });
    await old.root.sys.policies.write(
      'upgrade',
      'path "sys/*" { capabilities = ["create", "read", "update", "delete", "list"] }\npath "sys/storage/raft/autopilot/*" { capabilities = ["deny"] }',
    );
    const { unchecked } = await old.upgrade({}, { planOnly }, enterprise(old, both, true));
    expect(unchecked.join()).toContain('whether automated upgrades are off');
  });

  it.each(both)(
    'does not unseal a node that switches between Enterprise and community edition in the upgrade (Enterprise version: %s)',
    async version => {
      const old = await oldFake({ product: 'vault' });
      const vault = enterprise(old, [version]);
      await expect(old.upgrade({}, {}, vault)).rejects.toThrow(/node2 came back with.*another edition/);
      await expect(old.upgrade({}, { takeOver: true }, vault)).rejects.toThrow('to: must name the edition');
      expect(await old.states()).toEqual(['1.21.0', 'sealed', '1.21.0']);
    },
  );

  it('leaves a single node sealed if it restarted as another edition, even when run again with takeOver', async () => {
    const old = await oldFake({ product: 'vault', nodes: 1 });
    const run = () => old.upgrade({ allowDowntime: true }, { takeOver: true }, enterprise(old, ['1.21.0']));
    await expect(run()).rejects.toThrow('another edition');
    await expect(run()).rejects.toThrow('another edition');
    expect(await old.states()).toEqual(['sealed']);
  });

  it('upgrades an HSM build to the version of its package, and a second run names the build that it keeps', async () => {
    const old = await oldFake({ product: 'vault' });
    const hsm = rewriting(old.fake.transport, text =>
      text.replace(/(?<="version":"\d+\.\d+\.\d+)"/, '+ent.hsm"'),
    );
    const vault = enterprise(old, [], false, hsm);
    await old.upgrade({ to: '2.0.1+ent-1' }, {}, vault);
    const { unchecked } = await old.upgrade({ to: '2.0.1+ent-1' }, {}, vault);
    expect(old.restarted).toHaveLength(3);
    expect(unchecked).toEqual([expect.stringContaining('2.0.1+ent.hsm is the build')]);
  });

  it('stops a rolling restart at a node that comes back as the HSM build', async () => {
    const old = await oldFake({ product: 'vault' });
    const builds = rewriting(old.fake.transport, text =>
      text.replace(/(?<="version":"\d+\.\d+\.\d+)"/, text.includes('"sealed":true') ? '+ent.hsm"' : '+ent"'),
    );
    await expect(
      old.upgrade(
        { to: undefined, restart: ({ id }) => old.fake.restart(id) },
        {},
        enterprise(old, [], false, builds),
      ),
    ).rejects.toThrow(/\+ent\.hsm instead of .* got no share/);
  });

  it('upgrades from the community edition if the target version in "to" ends in +ent', async () => {
    const old = await oldFake({ product: 'vault' });
    await old.upgrade({ to: '2.0.1+ent' }, {}, enterprise(old, ['2.0.1']));
    expect(old.restarted).toHaveLength(3);
  });
});

describe('upgradeCluster on OpenBao 2.3, which reports its auto-unseal type as "shamir",', () => {
  const asOld = (old: OldFake, asNew = (text: string): string => text): VaultClient =>
    old.connect(
      rewriting(old.fake.transport, text =>
        text.includes('"version":"2.6.2"')
          ? text.replace('"2.6.2"', '"2.3.2"').replace('"type":"transit"', '"type":"shamir"')
          : asNew(text),
      ),
    );

  it('upgrades all nodes in one run, and reports the seal type as unchecked', async () => {
    const old = await oldFake({ seal: 'transit' });
    const { unchecked } = await old.upgrade({}, {}, asOld(old));
    expect(unchecked.join()).toMatch(/2.3.2 does not report its type.*awskms/);
    expect(await old.states()).toEqual(['2.7.2', '2.7.2', '2.7.2']);
  });

  it('stops upgrading if a node restarts with a Shamir seal', async () => {
    const old = await oldFake({ seal: 'transit' });
    const vault = asOld(old, text =>
      text.replace('"transit"', '"shamir"').replace('"recovery_seal":true', '"recovery_seal":false'),
    );
    await expect(old.upgrade({}, {}, vault)).rejects.toThrow('node2 came back with another seal');
  });
});

it('bootstrapCluster sends no key share to nodes with auto-unseal whose seal type OpenBao 2.3 reports as "shamir"', async () => {
  const { fake, allNodes } = emptyCluster({ seed: 7, seal: { type: 'transit' } });
  const transport = rewriting(fake.transport, text => text.replace('"type":"transit"', '"type":"shamir"'));
  const nodes = allNodes({ transport });
  const report = await bootstrapCluster(nodes, {
    init: { recovery_shares: 1, recovery_threshold: 1 },
    onKeys() {},
  });
  expect(report.nodes.map(({ voter }) => voter)).toEqual([true, true, true]);
  expect(fake.requests.match({ path: 'sys/unseal' })).toEqual([]);
});

import { deepEqual, doesNotMatch } from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { freePort } from '../../../servers/free-port.ts';
import { background } from '../background.ts';
import { copySources } from '../pack.ts';
import type { Cases, Project } from '../project.ts';

/** Creates a local repository with the branch `dist`, as CI does, and puts its URL into `$REPOSITORY`. */
async function withBranch(project: Project): Promise<void> {
  project.env['REPOSITORY'] = `git+${pathToFileURL(join(project.folder, 'repository.git'))}`;
  await project.run(
    'git init -q -b dist --bare repository.git && cd repository.git && ' +
      'bash "$CHECKOUT/scripts/release/dist-branch.sh" "$TARBALL" test',
  );
}

export const packageManagers: Cases = {
  async 'git-npm'(project) {
    await withBranch(project);
    await project.expect('npm install "$REPOSITORY#dist" && node main.js');
    deepEqual(
      readdirSync(join(project.folder, 'node_modules')).filter(name => !name.startsWith('.')),
      ['@org'],
    );
  },

  async 'git-pnpm'(project) {
    await withBranch(project);
    await project.use('pnpm');
    await project.expect('pnpm add "$REPOSITORY#dist" && node main.js');
  },

  async 'git-yarn-1'(project) {
    await withBranch(project);
    await project.use('yarn-1');
    project.write({ '.yarnrc': 'disable-self-update-check true\n' });
    await project.expect('yarn add "$REPOSITORY#dist" && node main.js');
  },

  async 'git-yarn'(project) {
    await withBranch(project);
    await project.use('yarn');
    // Yarn cannot read a URL without a host.
    const port = await freePort();
    await using daemon = background(
      project,
      `git daemon --verbose --export-all --base-path="$PWD" --listen=127.0.0.1 --port=${port}`,
    );
    await daemon.waitForOutput(/Ready/);
    const url = `git://127.0.0.1:${port}/repository.git`;
    project.env['REPOSITORY'] = url;
    project.write({ '.yarnrc.yml': { approvedGitRepositories: [url] } });
    await project.expect('yarn add "@org/vault-lifecycle@$REPOSITORY#dist" && yarn node main.js');
  },

  async 'git-bun'(project) {
    await withBranch(project);
    await project.use('bun');
    await project.expect('bun add "$REPOSITORY#dist" && node main.js');
  },

  async 'git-sources'(project) {
    await copySources(join(project.folder, 'repository'));
    await project.run('cd repository && git init -q && git add . && git commit -q -m sources');
    await project.expect('npm install --prefer-offline "git+file://$PWD/repository" && node main.js');
  },

  async 'yarn-pnp'(project) {
    await project.use('yarn');
    await project.expect(
      'yarn add "@org/vault-lifecycle@file:$TARBALL" && test -f .pnp.cjs && yarn node main.js',
    );
    await project.expect('yarn vault-fake link bin && yarn exec bin/vault version', /^Vault v/m);
    await project.expect('yarn node one-copy.cjs');
  },

  async clone(project) {
    await copySources(join(project.folder, 'clone'));
    await project.use('node-26');
    doesNotMatch(
      await project.run('cd clone && npm ci --prefer-offline && test -f dist/index.js'),
      /EBADENGINE/,
    );
  },
};

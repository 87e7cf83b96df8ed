import { background } from '../background.ts';
import type { Cases } from '../project.ts';

const server = 'server -dev -dev-no-store-token -dev-listen-address=127.0.0.1:0';

export const launcher: Cases = {
  async 'launcher-pnpm'(project) {
    await project.use('pnpm');
    await project.run('pnpm add "$TARBALL" && pnpm exec vault-fake link bin');
    await project.expect('bin/vault version', /^Vault v.*\n$/);
    await project.expect('bin/bao version', /^OpenBao v.*\n$/);
    await project.expect(
      'cd node_modules/.bin && ln -s vault-fake vault && ./vault version',
      /hides the name of the command/,
    );
  },

  async 'launcher-npx'(project) {
    project.write({ 'package.json': { private: true, scripts: { fake: `vault-fake ${server}` } } });
    await project.run('npm install --offline "$TARBALL" && test -x node_modules/.bin/vault-fake');
    const npx = 'npx --offline --no --';
    for (const line of [
      `${npx} @org/vault-lifecycle ${server}`,
      `${npx} vault-fake ${server}`,
      'npm run fake',
    ]) {
      await using running = background(project, line);
      await running.waitForOutput(/server started!/);
      running.kill();
      await running.waitForOutput(/shutdown triggered/);
    }
  },
};

import type { Cases } from '../project.ts';
import { runReadmePrograms, writePortablePrograms } from '../readme-programs.ts';

/** The README's holders have age keys. A passphrase also needs the runtime's scrypt. */
const passphrases = `
  import { holderFiles } from '@org/vault-lifecycle/node';
  const holders = ['alice', 'bob'].map(name => ({ name, passphrase: () => \`correct horse battery staple of \${name}\` }));
  await holderFiles('passphrases', holders, { threshold: 2, rootTokenTo: 'alice' }).prepare();
  console.log('it works');`;

function onNode(major: 26): Cases[string] {
  return async project => {
    await project.install();
    await project.use(`node-${major}`);
    await project.expect('node --version && node main.js', new RegExp(`^v${major}\\..*\nit works\n$`));
    await project.expect('node one-copy.cjs');
    await runReadmePrograms(project, 'node');
  };
}

export const runtimes: Cases = {
  'node-26': onNode(26),

  async bun(project) {
    await project.install('bun');
    await project.expect('bun --no-install main.js');
    await project.expect('bun --no-install one-copy.cjs');
    await runReadmePrograms(project, 'bun --no-install');
    project.write({ 'passphrases.js': passphrases });
    await project.expect('bun --no-install passphrases.js');
  },

  async deno(project) {
    await project.install('deno');
    await project.expect('deno run -A main.js');
    await project.expect('deno run -A one-copy.cjs');
    await runReadmePrograms(project, 'deno run -A');
    project.write({
      'net.js':
        "import { useClient } from './client.js'; console.log(await useClient(JSON.parse(Deno.args[0])));",
    });
    await project.expect('deno run --allow-net=127.0.0.1 net.js "$SERVER"');
  },

  async worker(project) {
    await project.install('miniflare');
    await project.use('esbuild');
    writePortablePrograms(project);
    project.write({
      'entry.js': `
        import { runReadme } from './readme.js';
        import worker from './worker.js';
        export default { fetch: (...given) => runReadme().then(() => worker.fetch(...given)) };`,
    });
    // The conditions that Wrangler bundles with.
    await project.run(
      'esbuild worker=entry.js --bundle --format=esm --conditions=workerd,worker,browser --outdir=out',
    );
    await project.expect('node in-miniflare.js', /^it works\nit works$/m);
  },

  async chromium(project) {
    await project.install('playwright');
    await project.use('esbuild');
    writePortablePrograms(project);
    project.write({
      'entry.js': "import { runReadme } from './readme.js'; await runReadme(); await import('./page.js');",
    });
    await project.run('esbuild page=entry.js --bundle --minify --format=esm --outdir=out');
    const browser = await project.run('command -v chromium || command -v google-chrome');
    await project.expect(`node in-chromium.js '${browser.trim()}' out/page.js`);
  },
};

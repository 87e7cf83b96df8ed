import { doesNotMatch, equal, match, ok } from 'node:assert/strict';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../servers/free-port.ts';
import { background } from '../background.ts';
import type { Cases, Project } from '../project.ts';

/** Runs a bundle for Node and one for browsers, with nothing left that they could import. */
async function runBundles(project: Project, forNode: string, forBrowsers: string): Promise<void> {
  await project.expect(`rm -r node_modules/@org && node ${forNode}`);
  doesNotMatch(await project.run(`cat ${forBrowsers}`), /["'`]node:\w/);
  await project.expect(
    `node --import ./${forBrowsers} -e 'useClient(JSON.parse(process.env.SERVER)).then(console.log)'`,
  );
}

/** Each budget is just above the size of its page, so that growth is a decision. `bench/README.md` has the sizes. */
async function expectBundleWithin(project: Project, page: string, budgetKiB: number): Promise<void> {
  await project.run(`webpack --mode production --fail-on-warnings --target web -o out ${page}`);
  const kiB = statSync(join(project.folder, 'out/main.js')).size / 1024;
  ok(kiB <= budgetKiB, `webpack ${page}: ${kiB.toFixed(1)} KiB is over the budget of ${budgetKiB} KiB`);
}

/** With `fetch` among its options, the client uses that of Next.js in either runtime. */
function route(runtime: string): string {
  return `import { expectNoCache, useClient } from '../../client.js';
    export const runtime = '${runtime}';
    export async function GET(request) {
      // Next.js 14 runs a route during the build unless it reads the request.
      const { searchParams } = new URL(request.url);
      const settings = JSON.parse(process.env.SERVER);
      const use = searchParams.has('cache') ? expectNoCache({ ...settings, fetch }) : useClient(settings);
      return new Response(await use);
    }`;
}

/** Logs in, writes and reads through the `fetch` of Next.js, and shows when it did. */
function page(config: string = ''): string {
  return `import { expectNoCache } from '../../client.js';
    ${config}
    export default async function Page() {
      const result = await expectNoCache({ ...JSON.parse(process.env.SERVER), fetch });
      return <p>{result + ' at ' + Date.now()}</p>;
    }`;
}

/** Returns whether two requests for a page get the same rendering. */
async function isStatic(url: string): Promise<boolean> {
  const renderedAt = async (): Promise<string> => {
    const html = await (await fetch(url)).text();
    const time = /<p>it works at (\d+)/.exec(html)?.[1];
    ok(time, `${url}: ${html}`);
    return time;
  };
  const first = await renderedAt();
  return first === (await renderedAt());
}

/** Builds for production, where Next.js 14 caches requests on disk. */
function onNext(tool: 'next' | 'next-14'): Cases[string] {
  return async project => {
    const runtimes = ['nodejs', 'edge'];
    await project.install(tool);
    project.write({
      'app/layout.js': 'export default ({ children }) => <html><body>{children}</body></html>;',
      'app/static/page.js': page(),
      'next.config.js': "export default { output: 'export' };",
    });
    await project.run('next build');
    match(await project.run('cat out/static.html'), /<p>it works/);
    equal(await project.run('find .next -path "*fetch-cache/*" -type f'), '');

    project.write({
      'app/dynamic/page.js': page("export const dynamic = 'force-dynamic';"),
      'next.config.js': 'export default {};',
    });
    for (const runtime of runtimes) project.write({ [`app/${runtime}/route.js`]: route(runtime) });
    await project.run('next build');
    await using running = background(project, `next start -H 127.0.0.1 -p ${await freePort()}`);
    const address = await running.waitForOutput(/http:\/\/127\.0\.0\.1:\d+/);
    await running.waitForOutput(/Ready/);
    for (const path of runtimes.flatMap(runtime => [`${runtime}?cache`, runtime]))
      equal(await (await fetch(`${address}/${path}`)).text(), 'it works', path);
    equal(await isStatic(`${address}/static`), true, 'a page stays static');
    equal(await isStatic(`${address}/dynamic`), false, 'force-dynamic renders each request');
    equal(await project.run('find .next -path "*fetch-cache/*" -type f'), '');
  };
}

export const bundlers: Cases = {
  async esbuild(project) {
    await project.install('esbuild');
    await project.run('esbuild main.js --bundle --minify --platform=node --outfile=out/main.cjs');
    await project.run('esbuild page.js --bundle --minify --outdir=out');
    await project.expect('esbuild one-copy.cjs --bundle --platform=node | node');
    await runBundles(project, 'out/main.cjs', 'out/page.js');
  },

  async vite(project) {
    await project.install('vite');
    project.write({
      'index.html': '<script type="module" src="/page.js"></script>',
      'vite.config.js': 'export default { ssr: { noExternal: true }, build: { modulePreload: false } };',
    });
    doesNotMatch(await project.run('vite build && vite build --ssr main.js --outDir out'), /externalized/);
    await runBundles(project, 'out/main.js', 'dist/assets/index-*.js');
  },

  async webpack(project) {
    await project.install('webpack');
    const webpack = 'webpack --mode production --fail-on-warnings';
    await project.run(
      `${webpack} ./main.js --target node --no-optimization-minimize --output-filename '[name].cjs'`,
    );
    // The case `webpack-size` checks the size.
    await project.run(`${webpack} ./page.js --target web -o out --no-performance`);
    await project.expect(
      `webpack --mode none ./one-copy.cjs --target node -o mixed --output-filename '[name].cjs' && node mixed/main.cjs`,
    );
    await runBundles(project, 'dist/main.cjs', 'out/main.js');
  },

  async 'webpack-size'(project) {
    await project.install('webpack');
    // webpack warns above 244 KiB, so this page stays below that even if its budget is raised.
    await expectBundleWithin(project, './small-page.js', 226);
    await expectBundleWithin(project, './page.js --no-performance', 285);
  },

  async rollup(project) {
    await project.install('rollup');
    await project.run(
      `rollup main.js -d out -p 'node-resolve={exportConditions:["node"]}' --failAfterWarnings`,
    );
    await project.run('rollup page.js -d web -p node-resolve --failAfterWarnings');
    await runBundles(project, 'out/main.js', 'web/page.js');
  },

  next: onNext('next'),
  'next-14': onNext('next-14'),
};

/** Reads the built site in Chromium. Leaves pictures in `screenshots/`. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, afterEach, test } from 'node:test';
import axe from 'axe-core';
import type { BrowserContextOptions, Page } from 'playwright-core';
import sirv from 'sirv';
import { launchChromium } from '../chromium.ts';
import { address, builtFolder, root, textOf } from '../project.ts';
import { pages } from './built-site.ts';

const browser = await launchChromium();

const serve = sirv(builtFolder);
const server = createServer((request, response) => {
  request.url = request.url?.replace(address.pathname, '/');
  serve(request, response);
}).listen(0, '127.0.0.1');
await once(server, 'listening');
const baseURL = `http://127.0.0.1:${(server.address() as AddressInfo).port}${address.pathname}`;

const problems: string[] = [];
afterEach(async () => {
  for (const context of browser.contexts()) await context.close();
  assert.deepEqual(problems.splice(0), []);
});
after(async () => {
  await browser.close();
  server.close();
});

const phone = { width: 360, height: 740 };
const laptop = { width: 1280, height: 800 };

async function open(path: string, options: BrowserContextOptions = {}): Promise<Page> {
  const page = await browser.newPage({ baseURL, viewport: { width: 1440, height: 900 }, ...options });
  page.setDefaultTimeout(120_000);
  page.on('pageerror', error => problems.push(error.message));
  page.on('console', message => message.type() === 'error' && problems.push(message.text()));
  page.on(
    'request',
    request => /^http(?!:\/\/127\.0\.0\.1)/.test(request.url()) && problems.push(request.url()),
  );
  await page.goto(path);
  // Vue sets this property once it has hydrated the page.
  if (options.javaScriptEnabled !== false)
    await page.waitForFunction('document.querySelector("#app").__vue_app__');
  return page;
}

const picture = (page: Page, name: string) =>
  page.screenshot({ animations: 'disabled', path: join(root, `site/screenshots/${name}.png`) });

test('every page has its title and fits a phone, without JavaScript', async () => {
  const page = await open('./', { viewport: phone, javaScriptEnabled: false });
  for (const [path, { html }] of pages) {
    // All pages have the same styles. Replacing the body is much faster than loading each of them.
    const [title, width] = await page.evaluate(
      body => {
        document.body.innerHTML = body;
        return [document.querySelector('h1')?.textContent, document.documentElement.scrollWidth];
      },
      html.slice(html.indexOf('<body>')),
    );
    if (!title || width !== phone.width) problems.push(`${path}: title ${title}, ${width} pixels wide`);
  }
});

test('code neither wraps nor scrolls sideways at 1,280 pixels', async context => {
  const page = await open('./', { viewport: laptop, javaScriptEnabled: false });
  // Headless Chromium hides the scrollbar, which takes this much of a reader's window.
  await page.evaluate(() => document.documentElement.style.setProperty('padding-right', '17px'));
  let count = 0;
  for (const [path, { html }] of pages) {
    const { lines, scrolls } = await page.evaluate(
      body => {
        document.body.innerHTML = body;
        return {
          lines: [...document.querySelectorAll<HTMLElement>('pre .line')].map(line => ({
            text: line.textContent,
            wraps: line.offsetHeight > 1.5 * Number.parseFloat(getComputedStyle(line).lineHeight),
          })),
          scrolls: [...document.querySelectorAll('html, pre')].some(box => box.scrollWidth > box.clientWidth),
        };
      },
      html.slice(html.indexOf('<body>')),
    );
    const wrapped = lines.filter(({ wraps }) => wraps);
    problems.push(...wrapped.map(({ text }) => `${path} wraps: ${text}`));
    if (scrolls) problems.push(`${path} scrolls sideways`);
    count += lines.length;
  }
  context.diagnostic(`${count} lines on ${pages.size} pages`);
  assert.ok(count > 1000);
});

test('a guide leads to its recipe, whose page has the outline in a menu', async () => {
  const page = await open('restore', { viewport: laptop });
  await page.locator('a[href$="example-recipes#roll-back-ts"]').click();
  const code = await page.locator('#roll-back-ts + div code').textContent();
  assert.equal(code, textOf('examples/recipes/roll-back.ts').trimEnd());
  await picture(page, 'recipe');
  await page.getByRole('button', { name: 'On this page' }).click();
  await page.locator('.VPLocalNav').getByText('kv-lock.ts').click();
  await page.waitForURL('example-recipes#kv-lock-ts');
});

test('dark mode, the menu and the link of an error work on a phone without JavaScript', async () => {
  const page = await open('errors#not_found', {
    viewport: phone,
    javaScriptEnabled: false,
    colorScheme: 'dark',
  });
  const heading = await page.locator('#not_found').boundingBox();
  assert.ok(heading !== null && heading.y >= 0 && heading.y < phone.height / 2);
  assert.equal(await page.evaluate(() => getComputedStyle(document.body).backgroundColor), 'rgb(27, 27, 31)');
  await picture(page, 'phone-error');
  await page.getByText('All pages').click();
  await page.locator('#VPSidebarNav').getByText('HTTP routes').click();
  await page.waitForURL('routes');
  await page.goto('routes#kv2');
  await picture(page, 'phone-routes');
});

test('search finds a code, a guide, a class, a method and functions', async () => {
  const page = await open('./');
  await page.getByRole('button', { name: 'Search' }).click();
  const hit = (link: string) => page.locator(`.results li:nth-child(-n+5) a[href*="/${link}"]`).first();
  for (const [words, link] of [
    ['QUORUM_AT_RISK', 'errors#'],
    ['AppRole permission denied', 'errors#'],
    ['failover', 'failover#'],
    ['disaster recovery', 'recovery#'],
    ['VaultClient', 'classes/VaultClient#'],
    ['readMetadata', 'Kv2#Kv2.readMetadata'],
    ['openSession', 'functions/openSession#'],
    ['createFakeVault', 'functions/createFakeVault#'],
    ['unsealNode', 'functions/unsealNode#'],
  ] as const) {
    await page.locator('#localsearch-input').fill(words);
    await hit(link).waitFor();
  }
  await picture(page, 'search');
  await hit('unsealNode#').click();
  await page.locator('h1#unsealnode').waitFor();
  await picture(page, 'reference');
});

for (const [question, link] of [
  ['how do I read a secret', 'secrets#how-to-read-or-write-a-secret'],
  ['check if secret exists', 'secrets#check-if-a-secret-exists'],
  ['lost unseal keys', 'recovery#lost-unseal-keys'],
  ['missing client token', 'errors#missing-client-token'],
] as const) {
  test(`search finds "${question}" among its first three results`, async () => {
    const page = await open('./');
    await page.getByRole('button', { name: 'Search' }).click();
    await page.locator('#localsearch-input').fill(question);
    const results = page.locator('.results li:nth-child(-n+3) a');
    await results.first().waitFor();
    const links = await results.evaluateAll(all => all.map(one => one.getAttribute('href')));
    assert.ok(
      links.some(found => found?.startsWith(address.pathname + link)),
      `found ${links.join(', ')}`,
    );
  });
}

for (const colorScheme of ['light', 'dark'] as const) {
  test(`diagrams are legible on a phone without JavaScript, in ${colorScheme} mode`, async () => {
    const paths = [...pages].flatMap(([path, { html }]) => (html.includes('class="diagram"') ? path : []));
    assert.deepEqual(paths.sort(), ['architecture', 'sessions', 'upgrade']);
    for (const path of paths) {
      const page = await open(path, { viewport: phone, colorScheme, javaScriptEnabled: false });
      const image = page.locator('.diagram img');
      const { alt, currentSrc, width, naturalWidth } = await image.evaluate(
        ({ alt, currentSrc, width, naturalWidth }: HTMLImageElement) => ({
          alt,
          currentSrc,
          width,
          naturalWidth,
        }),
      );
      assert.ok(alt.length > 100, `${path}: the text alternative is "${alt}"`);
      assert.match(currentSrc, new RegExp(`-${colorScheme}\\.`));
      // Its text is 16 pixels high before the image is scaled down.
      assert.ok(
        naturalWidth > 0 && (16 * width) / naturalWidth >= 11,
        `${path}: ${naturalWidth} pixels wide`,
      );
      await image.evaluate(element => element.scrollIntoView({ block: 'center' }));
      await picture(page, `diagram-${path}-${colorScheme}`);
    }
  });

  test(`text has enough contrast, and controls have names, in ${colorScheme} mode`, async () => {
    const page = await open('./', { colorScheme });
    await picture(page, colorScheme);
    await page.evaluate(axe.source);
    const { violations } = await page.evaluate<axe.AxeResults>(
      `axe.run({ runOnly: ['color-contrast', 'link-name', 'button-name'], resultTypes: ['violations'] })`,
    );
    assert.deepEqual(
      violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`)),
      [],
    );
  });
}

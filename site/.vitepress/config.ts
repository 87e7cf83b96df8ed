import { defineConfig, type Plugin } from 'vitepress';
import { address, builtFolder, manifest, pagesFolder, repository } from '../project.ts';
import { markdown } from './markdown.ts';
import { sidebar } from './sidebar.ts';

/** The theme's dark mode needs a script that sets a class. This makes its rules follow the system's setting instead. */
const darkWithoutScript: Plugin = {
  name: 'dark-without-script',
  config: () => ({
    css: {
      postcss: {
        plugins: [
          {
            postcssPlugin: 'dark-without-script',
            Once(sheet, { AtRule }) {
              sheet.walkRules(/\.dark\b/, rule => {
                const scheme = rule.selector.includes(':not(.dark)') ? 'light' : 'dark';
                const selector = rule.selector.replaceAll(
                  /:not\(\.dark\)|(?<![\w-])(?:html)?\.dark\b/g,
                  ':root',
                );
                if (selector === rule.selector) return;
                const media = new AtRule({ name: 'media', params: `(prefers-color-scheme: ${scheme})` });
                rule.replaceWith(media.append(rule.clone({ selector })));
              });
            },
          },
        ],
      },
    },
  }),
};

export default defineConfig({
  title: 'vault-lifecycle',
  description: manifest.description,
  base: address.pathname,
  srcDir: pagesFolder,
  outDir: builtFolder,
  cleanUrls: true,
  metaChunk: true,
  appearance: false,
  sitemap: { hostname: address.href },
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown,
  vite: { plugins: [darkWithoutScript], build: { chunkSizeWarningLimit: 2000, reportCompressedSize: false } },
  transformPageData({ relativePath, frontmatter }) {
    if (relativePath.startsWith('reference/')) frontmatter.pageClass = 'reference wide';
    if (/^(example-|benchmarks)/.test(relativePath)) frontmatter.pageClass = 'wide';
  },
  themeConfig: {
    nav: [
      { text: 'Guides', link: '/' },
      { text: 'Examples', link: '/examples' },
      { text: 'Reference', link: '/reference/', activeMatch: '^/reference/' },
      { text: 'Routes', link: '/routes' },
      { text: 'Errors', link: '/errors' },
      { text: manifest.version, link: '/changelog' },
      { text: 'GitHub', link: repository },
    ],
    sidebar,
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        miniSearch: {
          searchOptions: {
            // As prefixes, the "I" and "a" of a question would match hundreds of words.
            prefix: (term, index, terms) => term.length > 2 || index === terms.length - 1,
            // Guides come first, then functions and examples, then types and the changelog.
            boostDocument: id => {
              if (/\/reference\/[^/]+\/#|\/changelog(-0)?#/.test(id)) return 0.3;
              return /\/(reference\/|example)/.test(id) ? 0.6 : 1;
            },
          },
        },
      },
    },
  },
});

/** Renders Mermaid blocks during the build, so that the site shows them without JavaScript. */
import { createRequire } from 'node:module';
import type { Mermaid } from 'mermaid';
import type { Page } from 'playwright-core';
import { launchChromium } from '../chromium.ts';

/** A global of the browser's page. */
declare const mermaid: Mermaid;

interface Image {
  readonly svg: string;
  readonly width: number;
  readonly height: number;
  readonly title: string | undefined;
  readonly description: string | undefined;
}

/** Returns the pages with a picture in place of each Mermaid block, and the SVG files of those pictures. */
export async function withDiagrams(pages: ReadonlyMap<string, string>): Promise<Map<string, string>> {
  await using browser = await launchChromium();
  const tab = await browser.newPage();
  await tab.addScriptTag({ path: createRequire(import.meta.url).resolve('mermaid/dist/mermaid.min.js') });
  const files = new Map<string, string>();
  for (let [page, text] of pages) {
    for (const [index, [block, source = '']] of [...text.matchAll(/^```mermaid\n(.*?)^```$/gms)].entries()) {
      const name = `diagrams/${page.replace(/\.md$/, '')}-${index}`;
      const light = await render(tab, source, 'default');
      const dark = await render(tab, source, 'dark');
      if (!light.title || !light.description)
        throw new Error(`${page}: a diagram lacks accTitle or accDescr`);
      files.set(`${name}-light.svg`, light.svg).set(`${name}-dark.svg`, dark.svg);
      text = text.replace(block, () => pictureOf(name, light));
    }
    files.set(page, text);
  }
  return files;
}

function render(tab: Page, source: string, theme: 'default' | 'dark'): Promise<Image> {
  return tab.evaluate(
    async ({ source, theme }) => {
      // The dark theme's own notes and labels have too little contrast.
      const themeVariables =
        theme === 'dark' ? { noteTextColor: '#fff', edgeLabelBackground: '#1b1b1f' } : {};
      // Boxes are sized here, so readers need a font with the same widths.
      mermaid.initialize({ theme, themeVariables, fontFamily: 'Arial, Liberation Sans, sans-serif' });
      document.body.innerHTML = (await mermaid.render('diagram', source)).svg;
      const image = document.querySelector('svg') as SVGSVGElement;
      const width = Math.ceil(image.viewBox.baseVal.width);
      const height = Math.ceil(image.viewBox.baseVal.height);
      image.setAttribute('width', String(width));
      image.setAttribute('height', String(height));
      return {
        svg: new XMLSerializer().serializeToString(image),
        width,
        height,
        title: image.querySelector('title')?.textContent,
        description: image.querySelector('desc')?.textContent,
      };
    },
    { source, theme },
  );
}

function pictureOf(name: string, { width, height, title, description }: Image): string {
  const alt = `${title}. ${description}`
    .replaceAll(/\s+/g, ' ')
    .replaceAll(/[&"<]/g, char => `&#${char.charCodeAt(0)};`);
  return `<div class="diagram"><picture>
<source srcset="./${name}-dark.svg" media="(prefers-color-scheme: dark)">
<img src="./${name}-light.svg" width="${width}" height="${height}" alt="${alt}">
</picture></div>`;
}

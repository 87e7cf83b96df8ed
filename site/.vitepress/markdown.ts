import { slug } from 'github-slugger';
import type { MarkdownOptions, MarkdownRenderer } from 'vitepress';

export const markdown: MarkdownOptions = {
  // The same anchors as on GitHub: errors link to `#not_found`, with its underscore.
  anchor: { slugify: title => slug(title) },
  attrs: { allowedAttributes: ['id'] },
  theme: { light: 'github-light-high-contrast', dark: 'github-dark-default' },
  config: md => md.use(textStaysText).use(labelledCells),
};

/** Vue would run `{{identity.entity.id}}` as an expression, and take `<mount>` for an element. */
function textStaysText({ renderer: { rules }, utils }: MarkdownRenderer): void {
  for (const name of ['text', 'code_inline']) {
    const render = rules[name];
    rules[name] = (...args) => render?.(...args).replaceAll('{{', '&#123;&#123;') ?? '';
  }
  rules.html_inline = (tokens, index) => {
    const html = tokens[index]?.content ?? '';
    return /^(?:&\w+;|<!--|<\/?(?:a|br)\b)/.test(html) ? html : utils.escapeHtml(html);
  };
}

/** Gives each cell the title of its column. Phones show a wide table as a list, see `theme/style.css`. */
function labelledCells(md: MarkdownRenderer): void {
  md.core.ruler.push('labelled-cells', ({ tokens }) => {
    let titles: string[] = [];
    let cells = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === 'table_open') [titles, cells] = [[], 0];
      if (token.type === 'th_open') titles.push(tokens[index + 1]?.content.replaceAll('`', '') ?? '');
      if (token.type === 'td_open') token.attrSet('data-label', titles[cells++ % titles.length] ?? '');
    }
  });
}

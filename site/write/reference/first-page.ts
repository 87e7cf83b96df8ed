import type { ProjectReflection, Router } from 'typedoc';
import { tasks } from '../../tasks.ts';

const opening = `---
search: false
---

# Reference

Every function and class, grouped by task. The page of a task summarizes them and has their types. To find the method
for an HTTP path, see [HTTP routes](../routes.md).`;

export function firstPage(project: ProjectReflection, router: Router): string {
  const sections = tasks.map(({ name, title }) => {
    const { groups = [] } = project.children?.find(module => module.name === name) ?? {};
    const lines = groups
      .filter(({ title }) => title !== 'Types')
      .map(({ title, children }) => {
        const links = children.map(entry => `[${entry.name}](${router.getFullUrl(entry)})`);
        return `- ${title}: ${links.join(', ')}`;
      });
    return `## [${title}](${name}/index.md) {#${name}}\n\n${lines.join('\n')}`;
  });
  return `${[opening, ...sections].join('\n\n')}\n`;
}

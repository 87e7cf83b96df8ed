import { type ProjectReflection, ReflectionKind } from 'typedoc';
import { manifest, subpaths } from '../project.ts';

/** Each task with the source files that serve it. A name goes to the first task that matches. */
const tasks: Readonly<Record<string, RegExp>> = {
  Connect: /^(client|http\/|core\/|node\/(transport|environment|nodes-from-srv))/,
  'Log in': /^(session\/|auth\/|node\/(logins|files\/credential)|lifecycle\/credentials)/,
  'Use database credentials and leases': /^(secrets\/leases|engines\/database)/,
  'Read and write secrets': /^(secrets\/|node\/files\/fallback)/,
  'Encrypt and sign': /^engines\/transit/,
  'Issue certificates': /^(engines\/(pki|ssh)|node\/certificates)/,
  'Check policies': /^policy\//,
  'Make a cluster': /^(lifecycle\/(config|bootstrap)|seal\/(unseal|keep-unsealed|migration))/,
  'Look after key shares and root tokens':
    /^(seal\/|shamir\/|node\/keys|sys\/(sys-keys|rekey|rotate|generate-root))/,
  'Back up and restore':
    /^(lifecycle\/(backups|snapshots|opening|recovery)|raft\/archive|node\/(files|bucket))/,
  'Change members, upgrade and recover': /^(lifecycle\/(members|upgrade)|cluster\/|raft\/)/,
  'Check and watch a cluster': /^lifecycle\/(survey|watch)/,
  'Read the audit log': /^(node\/)?audit\//,
  'Administer a server': /^(sys|engines|api)\//,
  'Test with the fake': /^testing\//,
};
const errors = 'Handle errors';

/** The first page of the reference: every function and class by task, with the subpath to import it from. */
export function tasksPage(project: ProjectReflection): string {
  const names = subpaths.flatMap(({ specifier, page }) => {
    const module = project.children?.find(({ name }) => name === page);
    const kinds = ReflectionKind.Function | ReflectionKind.Class | ReflectionKind.Variable;
    return (module?.getChildrenByKind(kinds) ?? []).map(value => ({
      task: taskOf(value.name, project.getSymbolIdFromReflection(value)?.packagePath),
      from: specifier.replace(`${manifest.name}/`, '…/'),
      link: `[${value.name}](${page}.md#${value.name})`,
    }));
  });
  const sections = [...Object.keys(tasks), errors].map(task => {
    const own = names.filter(name => name.task === task);
    const lines = [...new Set(own.map(({ from }) => from))].map(from => {
      const links = own.filter(name => name.from === from).map(({ link }) => link);
      return `- \`${from}\`: ${links.join(', ')}\n`;
    });
    return `## ${task}\n\n${lines.join('')}`;
  });
  return ['---\nsearch: false\n---\n\n# Reference by task\n', ...sections].join('\n');
}

function taskOf(name: string, file = ''): string {
  if (name.endsWith('Error')) return errors;
  const [task] = Object.entries(tasks).find(([, files]) => files.test(file.replace(/^src\//, ''))) ?? [];
  if (task === undefined) throw new Error(`${name} of ${file} has no task; add it to site/write/tasks.ts`);
  return task;
}

import { type Comment, type ProjectReflection, type Reflection, ReflectionKind, type Router } from 'typedoc';

export interface PublicFunction {
  /** As a program writes it: `vault.sys.policies.list`, `unsealNode`. */
  readonly call: string;
  readonly link: string;
  readonly comment: string;
}

export function publicFunctions(project: ProjectReflection, router: Router): PublicFunction[] {
  const ways = waysToClasses(project);
  return project.getReflectionsByKind(ReflectionKind.FunctionOrMethod).flatMap(found => {
    if (!found.isDeclaration() || !router.hasUrl(found)) return [];
    const way = found.parent && ways.get(found.parent);
    return {
      call: way === undefined ? found.getFriendlyFullName().replace(/^.*?\./, '') : `${way}.${found.name}`,
      link: `./reference/${router.getFullUrl(found)}`,
      comment: [found, ...(found.signatures ?? [])].map(({ comment }) => textOf(comment)).join('\n\n'),
    };
  });
}

/** The shortest expression that returns each class, beginning at a client or at an exported function. */
function waysToClasses(project: ProjectReflection): Map<Reflection, string> {
  const ways = new Map<Reflection, string>();
  const client = project.getChildByName('connect.VaultClient');
  if (client !== undefined) ways.set(client, 'vault');
  for (const module of project.children ?? []) ways.set(module, '');
  for (const [owner, way] of ways) {
    for (const member of (owner.isDeclaration() && owner.children) || []) {
      const call = member.signatures?.[0];
      const type = (call ?? member.getSignature ?? member).type;
      const result = type?.type === 'reference' ? type.reflection : undefined;
      if (!result?.kindOf(ReflectionKind.ClassOrInterface) || ways.has(result)) continue;
      const needed = /^(?:vault|source)$/.test(call?.parameters?.[0]?.name ?? '') ? 'vault' : '';
      ways.set(result, `${way && `${way}.`}${member.name}${call ? `(${needed})` : ''}`);
    }
  }
  return new Map([...ways].filter(([, way]) => way !== ''));
}

function textOf(comment: Comment | undefined): string {
  if (comment === undefined) return '';
  return [comment.summary, ...comment.blockTags.map(({ content }) => content)]
    .map(parts => parts.map(({ kind, text }) => (kind === 'inline-tag' ? `\`${text}\`` : text)).join(''))
    .join('\n\n');
}

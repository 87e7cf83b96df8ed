import { type PageKind, type ProjectReflection, Reflection, type RouterTarget } from 'typedoc';
import { MemberRouter } from 'typedoc-plugin-markdown';
import { isOnTaskPage } from './group-by-task.ts';

export class ReferenceRouter extends MemberRouter {
  protected override getPageKind(target: RouterTarget): PageKind | undefined {
    return target instanceof Reflection && isOnTaskPage(target) ? undefined : super.getPageKind(target);
  }

  /** Makes `#BackupPlan.store` in place of `#store-7`, which would mean another field in the next release. */
  override buildPages(project: ProjectReflection) {
    const pages = super.buildPages(project);
    const taken = new Set<string>();
    for (const target of this.anchors.keys()) {
      if (!(target instanceof Reflection)) continue;
      const [page] = this.getFullUrl(target).split('#');
      const [, ...names] = target.getFriendlyFullName().split('.');
      let anchor = names.join('.').replaceAll(/[^\w.]+/g, '-');
      while (target.isDeclaration() && taken.has(`${page}#${anchor}`)) anchor += '_';
      if (target.isDeclaration()) taken.add(`${page}#${anchor}`);
      this.anchors.set(target, anchor);
      this.fullUrls.set(target, `${page}#${anchor}`);
    }
    return pages;
  }
}

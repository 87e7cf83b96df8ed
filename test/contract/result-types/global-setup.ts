import type { TestProject } from 'vitest/node';
import { deriveDeclared } from './derive-declared.ts';

/** Every contract project calls this. The first provides the types to all, so the compiler runs once. */
export default function provideDeclared({ vitest }: TestProject): void {
  if (!('declared' in vitest.getProvidedContext())) vitest.provide('declared', deriveDeclared());
}

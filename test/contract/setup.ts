import { afterAll, afterEach, beforeEach } from 'vitest';
import { skipWithoutServer } from '../servers/vitest/index.ts';
import { needsOneNode } from './entry.ts';
import { expectNothingLeaked, watchConsole } from './leak-watch.ts';
import { abandonSharedServers } from './shared.ts';
import { started, target } from './target.ts';

watchConsole();

const { flavor } = target();
if (flavor !== undefined) skipWithoutServer(flavor);

beforeEach(({ task, skip }) => {
  const reason = needsOneNode(task.name);
  if (reason !== undefined) skip(reason);
});

afterEach(({ task }) => {
  if (task.result?.state !== 'fail' || flavor === undefined) return;
  for (const subject of started) console.error(subject.logs());
  abandonSharedServers();
});

afterAll(() => expectNothingLeaked());

import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readJson } from './command.ts';

/**
 * The safety backup from before a restore's first upload. A rerun can only back up the restored data, so this record
 * stays in a file from that upload until a run finishes.
 */
export interface UndoPoint {
  readonly snapshot: string;
  readonly takenAt: string;
  /** Several clusters can share a folder. A restore can change the cluster ID, but keeps the raft members. */
  readonly members: readonly string[];
}

const suffix = '.unfinished';

export function markerPath(folder: string, { snapshot }: UndoPoint): string {
  return join(folder, snapshot + suffix);
}

export function findUnfinished(folder: string, members: readonly string[]): UndoPoint | undefined {
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter(name => name.endsWith(suffix))
    .map(name => readJson(join(folder, name)) as UndoPoint)
    .find(point => point.members.some(member => members.includes(member)));
}

/** Writes synchronously, because a progress callback is not awaited and the process may be killed. */
export function markUnfinished(folder: string, point: UndoPoint): void {
  const path = markerPath(folder, point);
  if (existsSync(path)) return;
  const replaced = findUnfinished(folder, point.members);
  writeFileSync(path, JSON.stringify(point));
  if (replaced) clearUnfinished(folder, replaced);
}

export function clearUnfinished(folder: string, point: UndoPoint): void {
  rmSync(markerPath(folder, point), { force: true });
}

const cleanups = new Set<() => void>();

// One listener serves all callers, because Node warns above ten and each parallel installation has three cleanups.
// The newest runs first, so a child is killed before its folder is removed and its lock is released.
process.once('exit', () => {
  for (const cleanup of [...cleanups].reverse()) cleanup();
});

/** Runs `cleanup` when the process exits. Returns a function that cancels this. */
export function onExit(cleanup: () => void): () => void {
  cleanups.add(cleanup);
  return () => void cleanups.delete(cleanup);
}

/** Inspects and unseals nodes without the client under test. */
import { readFileSync } from 'node:fs';
import { plainRequest, type ServerNode, waitUntil } from '../../../servers/index.ts';

/** Returns the status of `sys/health`, or `undefined` if the node does not respond. */
export function healthOf(node: ServerNode): Promise<number | undefined> {
  return plainRequest(node, 'GET', 'sys/health', { timeoutMs: 3000 }).then(
    ({ status }) => status,
    () => undefined,
  );
}

/** Returns whether the shares unseal the node. If not, it is left without unseal progress. */
export async function unseals(node: ServerNode, shares: readonly string[]): Promise<boolean> {
  for (const key of shares) {
    const { body } = await plainRequest(node, 'PUT', 'sys/unseal', { body: { key } });
    if (body?.['sealed'] === false) return true;
  }
  await plainRequest(node, 'PUT', 'sys/unseal', { body: { reset: true } });
  return false;
}

export async function restartAndUnseal(node: ServerNode, shares: readonly string[]): Promise<boolean> {
  await node.restart();
  return await unseals(node, shares);
}

/** Returns the last raft index that the node has applied. */
export async function appliedIndexOf(node: ServerNode): Promise<number> {
  const { body } = await plainRequest(node, 'GET', 'sys/leader', { timeoutMs: 3000 });
  return Number(body?.['raft_applied_index']);
}

export async function untilCaughtUp(node: ServerNode, leader: ServerNode): Promise<void> {
  const index = await appliedIndexOf(leader);
  await waitUntil(
    `${node.id} has applied index ${index}`,
    async () => (await appliedIndexOf(node)) >= index,
    {
      everyMs: 200,
    },
  );
}

export function hasLogged(node: ServerNode, text: string): boolean {
  return readFileSync(node.logPath, 'utf8').includes(text);
}

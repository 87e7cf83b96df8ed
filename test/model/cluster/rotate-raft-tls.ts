import { makeLeader } from './make-leader.ts';
import { invariant, type Model, running } from './model.ts';
import { leader, requestLeader, until } from './requests.ts';

const record = 'sys/raw/core/raft/tls';

/** Backdates the raft TLS key by a day, and waits until the leader has rotated it. That takes servers up to two minutes. */
export async function rotateRaftTlsKey(model: Model): Promise<void> {
  const { site } = model;
  const active = await leader(model);
  if (site.shortcuts) return site.shortcuts.rotateRaftTlsKey(active);
  const read = async (): Promise<string> => (await requestLeader(model, record)).data?.value ?? '';
  const before = await read();
  const yesterday = new Date(site.clock.nowMs() - 25 * 3_600_000).toISOString();
  // The record has integers that JSON.parse would round.
  const value = before.replace(/"created_time":"[^"]*"/, `"created_time":"${yesterday}"`);
  const { status } = await requestLeader(model, record, { value });
  invariant(3, value !== before && status === 204, 'the administrator cannot backdate the raft TLS key');
  // A node schedules the rotation when it becomes active.
  const next = running(model).find(id => id !== active) as string;
  await until(model, `${next} to become the leader`, () => makeLeader(model, next));
  const activeKey = (text: string): unknown => JSON.parse(text).active_key_id;
  const isRotated = async (): Promise<boolean> => activeKey(await read()) !== activeKey(before);
  await until(model, 'a new raft TLS key', isRotated, 300_000);
  // Standbys check for a new key every ten seconds.
  await site.pass(10_000);
}

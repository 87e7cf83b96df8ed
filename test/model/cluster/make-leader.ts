/** Real servers elect the voter with the longest log, so its rivals are frozen while the leader writes. */

import { type Model, running } from './model.ts';
import { leader, request, until } from './requests.ts';

/** Makes one attempt to hand the leadership to this voter, and returns whether it is the active node. */
export async function makeLeader(model: Model, id: string): Promise<boolean> {
  const { site } = model;
  if (site.shortcuts) return site.shortcuts.elect(id);
  const active = await leader(model);
  if (active === id) return true;
  const rivals = running(model).filter(one => one !== id && one !== active);
  for (const rival of rivals) site.pause(rival);
  try {
    await (rivals.length > 1 ? freezeLeader(model, active, id, rivals) : stepDown(model, active, id));
  } finally {
    for (const one of [...rivals, active]) site.resume(one);
  }
  if (await leads(model, id))
    await until(model, `${active} to notice its successor`, async () => !(await leads(model, active)));
  return (await leader(model)) === id;
}

async function stepDown(model: Model, active: string, id: string): Promise<void> {
  await write(model, active);
  await Promise.race([request(model, active, 'sys/step-down', {}), model.site.pass(1000)]);
  await waitForAny(model, [id], 2000);
}

/** Without its rivals the leader has no quorum for a step-down, but its writes still reach the log of the winner. */
async function freezeLeader(
  model: Model,
  active: string,
  id: string,
  rivals: readonly string[],
): Promise<void> {
  const { site } = model;
  // The first writes wait in the sockets of the rivals, which read them when they resume.
  for (let sent = 0; sent < 4; sent++) await Promise.race([write(model, active), site.pass(75)]);
  site.pause(active);
  for (const rival of rivals) site.resume(rival);
  await waitForAny(model, [id, ...rivals], 15_000);
}

function write(model: Model, active: string): Promise<unknown> {
  return request(model, active, 'secret/election', { value: active });
}

async function leads(model: Model, id: string): Promise<boolean> {
  return (await request(model, id, 'sys/leader')).is_self === true;
}

/** Times out silently, because the caller checks which node leads and retries. */
async function waitForAny(model: Model, ids: readonly string[], timeoutMs: number): Promise<void> {
  const { clock, pass } = model.site;
  for (const endMs = clock.nowMs() + timeoutMs; clock.nowMs() < endMs; await pass(100))
    for (const id of ids) if (await leads(model, id)) return;
}

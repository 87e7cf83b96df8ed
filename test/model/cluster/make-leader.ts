import { ask, leader } from './ask.ts';
import { type Model, running } from './model.ts';

/**
 * Makes one attempt to hand the leadership to this voter, and returns whether it is the active node. A leader that steps
 * down chooses the follower with the longest log, so the rivals are frozen while it writes.
 */
export async function makeLeader(model: Model, id: string): Promise<boolean> {
  const { site } = model;
  if (site.shortcuts) return site.shortcuts.elect(id);
  const active = await leader(model);
  if (active === id) return true;
  const rivals = running(model).filter(one => one !== id && one !== active);
  const leads = async (): Promise<boolean> => (await ask(model, id, 'sys/leader')).is_self === true;
  for (const rival of rivals) site.pause(rival);
  try {
    // With four voters this write finds no quorum, but it still reaches the log of the node that is to win.
    const write = ask(model, active, 'secret/election', { value: id });
    await (rivals.length > 1 ? site.pass(100) : write);
    await Promise.race([ask(model, active, 'sys/step-down', {}), site.pass(1000)]);
    for (let poll = 0; poll < 20 && !(await leads()); poll++) await site.pass(100);
  } finally {
    for (const rival of rivals) site.resume(rival);
  }
  return (await leader(model)) === id;
}

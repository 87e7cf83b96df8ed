import { type Model, running } from './model.ts';
import { namespaceMount, namespaceSecret } from './namespace.ts';
import { request, until } from './requests.ts';

/** The value of each path, or the status that denies it. */
export type Expected = ReadonlyMap<string, string | number>;

/** The secrets that an ordinary token may read. */
export function expectedSecrets({ secret, team, namespaceShare }: Model): Expected {
  const expected = new Map([
    ['secret/app', secret],
    [`team-${team}/app`, `of team ${team}`],
  ]);
  if (namespaceShare !== undefined) expected.set(`${namespaceMount}/app`, namespaceSecret);
  return expected;
}

/** A standby applies a write a moment after the leader, so each node is polled. Stale memory never heals by itself. */
export async function expectReads(
  model: Model,
  token: string,
  expected: Expected,
  what: string,
): Promise<void> {
  for (const id of running(model)) {
    let wrong: string[] = [];
    let polls = 0;
    await until(
      model,
      () => `${what} through ${id}, ${wrong.join('; ')}`,
      async () => {
        // A busy OpenBao standby can leave a write out of its cache until the next write of any kind.
        if (++polls % 20 === 0) await request(model, id, 'secret/unrelated', { value: `${polls}` });
        wrong = [];
        for (const [path, wanted] of expected) {
          const { status, data, errors } = await request({ site: model.site, token }, id, path);
          const found = data?.value ?? status;
          const cause = status === 500 ? ` (${String(errors).replaceAll(/\s+/g, ' ').trim()})` : '';
          if (found !== wanted)
            wrong.push(`${path} gives ${JSON.stringify(found)} instead of ${JSON.stringify(wanted)}${cause}`);
        }
        return wrong.length === 0;
      },
    );
  }
}

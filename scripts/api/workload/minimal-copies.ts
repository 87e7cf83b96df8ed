import { type OperationName, partsOf } from '../operation.ts';
import type { Fields, Recorder } from '../recorder.ts';

/** Named objects that hold no address. A configuration without its address would fall back to a default one. */
const namedObject =
  /^(?:(?:cel\/|oidc\/)?(?:roles?|users|groups|certs|keys?|scope|assignment|client|provider)|(?:entity|group)\/name|quotas\/rate-limit)\/\{(\w+)\}$/;

/** Copies each object that the workload has written, with as few of its fields as the server accepts. */
export async function exerciseMinimalCopies(
  recorder: Recorder,
  leaveOut: (name: OperationName) => boolean,
): Promise<void> {
  for (const [name, fields] of [...recorder.writes]) {
    const { engine, path } = partsOf(name);
    // A transit key cannot be deleted with its default settings.
    if (engine !== 'transit' && !leaveOut(name)) await copy(recorder, engine, path, fields);
  }
}

async function copy(recorder: Recorder, engine: string, path: string, fields: Fields): Promise<void> {
  const parameter = namedObject.exec(path)?.[1];
  if (parameter === undefined) return;
  const calls = recorder.at(engine);
  const name = { [parameter]: 'minimal' };
  let needed = fields;
  for (const field of Object.keys(fields)) {
    const { [field]: _, ...fewer } = needed;
    await calls.write(path, { ...fewer, ...name });
    if (!recorder.last.ok) continue;
    needed = fewer;
    await calls.read(path, name);
    await calls.list(path.replace(/\/\{.*/, ''));
    await calls.write(path, { ...fewer, ...name });
    await calls.read(path, name);
    await calls.delete(path, name);
  }
}

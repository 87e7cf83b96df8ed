/** Bounds the memory of a program that has a mount for each customer. The first ones stay, so no spy is lost. */
const maxMounts = 100;

/** This is no private field, because a getter's `this` may be a proxy of the client. */
const groups = new WeakMap<object, Map<unknown, Map<unknown, unknown>>>();

/** Returns the same instance of `Group` for the same client and mount, so that a test can spy on its methods. */
export function methodGroup<Client extends object, const Mount extends [] | [string], Group>(
  Group: new (client: Client, ...mount: Mount) => Group,
  client: Client,
  ...mount: Mount
): Group {
  const known = groups.get(client)?.get(Group)?.get(mount[0]);
  if (known !== undefined) return known as Group;
  const group = new Group(client, ...mount);
  const byClass = groups.get(client) ?? new Map<unknown, Map<unknown, unknown>>();
  const byMount = byClass.get(Group) ?? new Map<unknown, unknown>();
  if (byMount.size < maxMounts) groups.set(client, byClass.set(Group, byMount.set(mount[0], group)));
  return group;
}

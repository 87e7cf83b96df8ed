interface Roles {
  readonly voters: readonly string[];
  readonly non_voters?: readonly string[];
  readonly servers: Readonly<Record<string, { readonly node_type?: string }>>;
}

/** Returns whether autopilot's state has a member as a non-voter only until it has caught up. */
export function awaitsPromotion({ voters, non_voters, servers }: Roles, id: string): boolean {
  const server = servers[id];
  if (server === undefined || voters.includes(id) || non_voters?.includes(id)) return false;
  return (server.node_type ?? 'voter') === 'voter';
}

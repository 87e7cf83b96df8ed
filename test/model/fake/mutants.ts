/** A bug in the fake that a cluster invariant must detect. */
export interface Mutant {
  /** Below `src/testing/`. */
  readonly file: string;
  readonly what: string;
  readonly from: string;
  readonly to: string;
}

export const mutants: readonly Mutant[] = [
  {
    file: 'cluster/quorum.ts',
    what: 'one voter is a quorum',
    from: 'return reached >= group.quorum();',
    to: 'return reached >= 1;',
  },
  {
    file: 'cluster/quorum.ts',
    what: 'a non-voter can be elected',
    from: 'group.peer(node.id)?.voter &&',
    to: 'group.peer(node.id) &&',
  },
  {
    file: 'cluster/election.ts',
    what: 'an election begins no new term',
    from: 'state.term += 1;',
    to: '',
  },
  {
    file: 'cluster/election.ts',
    what: 'a new leader has lost what followers had not applied',
    from: 'winner.core.forget();\n',
    to: 'for (const [key, value] of group.changes.before(winner.state.appliedAt ?? group.store.writes)) {\n    if (value === undefined) group.store.delete(key);\n    else group.store.put(key, value);\n  }\n  winner.core.forget();\n',
  },
  {
    file: 'cluster/election.ts',
    what: 'a step-down changes nothing',
    from: 'group.state.activeId = undefined;\n  group.state.leaseEndsMs = undefined;\n  group.state.electionAtMs = now + world.timing.stepDownMs;',
    to: 'group.state.leaseEndsMs = undefined;',
  },
  {
    file: 'cluster/election.ts',
    what: 'a node that stepped down is a candidate again at once',
    from: 'active.state.sitsOutUntilMs = now + world.timing.sitOutMs;',
    to: '',
  },
  {
    file: 'cluster/status-changed.ts',
    what: 'a leader without a quorum keeps leading',
    from: 'state.leaseEndsMs ??= atMs + world.timing.leaseMs;',
    to: '',
  },
  {
    file: 'cluster/status-changed.ts',
    what: 'a sealed node stays the leader',
    from: '!active.state.alive || active.state.sealed || peer',
    to: '!active.state.alive || peer',
  },
  {
    file: 'cluster/node-process.ts',
    what: 'a partition cuts nothing',
    from: 'return other.running && other.state.partition === this.state.partition;',
    to: 'return other.running;',
  },
  {
    file: 'cluster/applied-write.ts',
    what: 'reads of a standby go back in time',
    from: 'state.appliedAt = Math.max(state.appliedAt, Math.min(byCount, byTime));',
    to: 'state.appliedAt = Math.min(byCount, byTime) - world.random.int(4);',
  },
  {
    file: 'dispatch/consistency-headers.ts',
    what: 'a lagging standby does not report its lag',
    from: 'BigInt(raftIndex(node))',
    to: 'BigInt(2 ** 50)',
  },
  {
    file: 'dispatch/serve-on-standby.ts',
    what: 'a forwarded write is applied twice',
    from: 'const forward = (): WireResponse => serve(active, active.core, wire, path);',
    to: "if (wire.method === 'POST') serve(active, active.core, wire, path);\n  const forward = (): WireResponse => serve(active, active.core, wire, path);",
  },
  {
    file: 'cluster/unseal.ts',
    what: 'the same share counts twice',
    from: 'if (state.parts.some(known => sameBytes(known, part))) return;',
    to: '',
  },
  {
    file: 'dispatch/sealed-reply.ts',
    what: 'a sealed node responds with another error',
    from: "errorsReply(503, 'Vault is sealed')",
    to: "errorsReply(500, 'internal error')",
  },
  {
    file: 'engines/kv/kv2-data.ts',
    what: 'check-and-set is not checked',
    from: 'if (wanted !== key.currentVersion) {',
    to: 'if (wanted > key.currentVersion) {',
  },
  {
    file: 'cluster/settle.ts',
    what: 'a pending restore outlives the leader that accepted it',
    from: ' || restore.term !== group.state.term)',
    to: ')',
  },
  {
    file: 'cluster/settle.ts',
    what: 'a restore changes nothing',
    from: 'putRestored(group.store, restore.entries);',
    to: '',
  },
  {
    file: 'cluster/autopilot.ts',
    what: 'the failure tolerance counts every healthy voter but one',
    from: 'Math.max(0, healthyVoters - group.quorum())',
    to: 'Math.max(0, healthyVoters - 1)',
  },
  {
    file: 'cluster/autopilot.ts',
    what: 'a server is promoted before it was stable for long enough',
    from: 'peer.stableSinceMs + stabilizationMs, peer.reportsMs',
    to: 'peer.stableSinceMs, peer.reportsMs',
  },
  {
    file: 'cluster/autopilot.ts',
    what: 'dead servers are removed below min_quorum',
    from: 'if (group.voters().length - 1 < config.min_quorum) return undefined;',
    to: '',
  },
  {
    file: 'cluster/autopilot.ts',
    what: 'dead servers are removed too early',
    from: 'peer.downSinceMs + config.dead_server_last_contact_threshold * 1000',
    to: 'peer.downSinceMs + config.dead_server_last_contact_threshold * 100',
  },
  {
    file: 'audit/write-request.ts',
    what: 'the audit log has tokens in plain text',
    from: 'client_token: writeText(style.secret(token?.id ?? request.clientToken)),',
    to: 'client_token: writeText(token?.id ?? request.clientToken),',
  },
];

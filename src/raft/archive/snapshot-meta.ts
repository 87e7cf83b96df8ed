import { parseJson, stringifyJson } from '../../core/json.ts';
import { problem, type SnapshotProblem } from './problem.ts';

/** A node of the cluster as it was when the snapshot was taken. */
export interface SnapshotServer {
  readonly id: string;
  /** `host:port` of the cluster port. */
  readonly address: string;
  readonly suffrage: 'voter' | 'nonvoter' | 'staging';
}

/** The metadata of a snapshot, from its meta.json. */
export interface SnapshotMeta {
  /** The version of the snapshot format, currently 1. */
  readonly version: number;
  /** The snapshot id, which is `bolt-snapshot` on all known servers. */
  readonly id: string;
  /** The index of the last raft log entry in the snapshot. */
  readonly index: number;
  /** The raft term of that entry. */
  readonly term: number;
  /** The index of the raft log entry that established the membership in `servers`. */
  readonly configurationIndex: number;
  readonly servers: readonly SnapshotServer[];
  /** The size of state.bin in bytes. */
  readonly size: number;
}

const suffrages = ['voter', 'nonvoter', 'staging'] as const;

/** Parses meta.json. Returns a problem if it is invalid. */
export function parseSnapshotMeta(text: string): SnapshotMeta | SnapshotProblem {
  try {
    return metaOf(parseJson(text));
  } catch (error) {
    const detail = error instanceof MetaError ? error.message : 'not JSON';
    return problem({ code: 'meta-invalid', detail });
  }
}

class MetaError extends Error {}

type Fields = Readonly<Record<string, unknown>>;

function fieldsOf(value: unknown, where: string): Fields {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Fields;
  throw new MetaError(`${where} is not an object`);
}

function metaOf(json: unknown): SnapshotMeta {
  const fields = fieldsOf(json, 'it');
  const count = (name: string): number => {
    const value = fields[name];
    if (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0) return value;
    throw new MetaError(`${name} is not a whole number`);
  };
  const version = count('Version');
  if (version > 1)
    throw new MetaError(`Version ${version} is not supported; the newest supported version is 1`);
  if (typeof fields.ID !== 'string') throw new MetaError('ID is not a string');
  const servers = fieldsOf(fields.Configuration, 'Configuration').Servers ?? [];
  if (!Array.isArray(servers)) throw new MetaError('Configuration.Servers is not a list');
  return {
    version,
    id: fields.ID,
    index: count('Index'),
    term: count('Term'),
    configurationIndex: count('ConfigurationIndex'),
    servers: servers.map(serverOf),
    size: count('Size'),
  };
}

function serverOf(json: unknown): SnapshotServer {
  const { ID, Address, Suffrage } = fieldsOf(json, 'a server');
  const suffrage = suffrages[Suffrage as number];
  if (typeof ID !== 'string' || typeof Address !== 'string' || suffrage === undefined) {
    throw new MetaError('a server has no ID, no Address or an unknown Suffrage');
  }
  return { id: ID, address: Address, suffrage };
}

/** Writes meta.json byte for byte as the servers do. */
export function formatSnapshotMeta(meta: SnapshotMeta): string {
  const Servers = meta.servers.map(({ id, address, suffrage }) => ({
    Suffrage: suffrages.indexOf(suffrage),
    ID: id,
    Address: address,
  }));
  return `${stringifyJson({
    Version: meta.version,
    ID: meta.id,
    Index: meta.index,
    Term: meta.term,
    Peers: null,
    Configuration: { Servers },
    ConfigurationIndex: meta.configurationIndex,
    Size: meta.size,
  })}\n`;
}

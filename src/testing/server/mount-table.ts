import type { Random } from '../controls/seeded-random.ts';
import type { Mounts } from '../endpoint/core.ts';
import type { Mount, MountConfig } from '../records/mount.ts';
import type { Storage } from '../storage/storage.ts';
import type { CoreStore } from '../storage/store.ts';
import type { Facts } from '../wire/flavor.ts';
import { pluginVersion } from './shipped-plugins.ts';

const prefix = 'core/mounts/';

/** The mount table. It is stored; reads use a cached copy that follows the storage. */
export class MountTable implements Mounts {
  readonly #store: CoreStore;
  readonly #facts: Facts;
  readonly #random: Random;
  #version = -1;
  #byPath = new Map<string, Mount>();

  constructor(store: CoreStore, facts: Facts, random: Random) {
    this.#store = store;
    this.#facts = facts;
    this.#random = random;
  }

  all(): readonly Mount[] {
    return [...this.#table().values()];
  }

  at(path: string): Mount | undefined {
    return this.#table().get(path);
  }

  byAccessor(accessor: string): Mount | undefined {
    return this.all().find(mount => mount.accessor === accessor);
  }

  /** The mount of a request path: the longest path that starts it. */
  matching(path: string): Mount | undefined {
    const table = this.#table();
    for (let end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      const found = table.get(path.slice(0, end + 1));
      if (found) return found;
    }
    return table.get(`${path}/`);
  }

  ttls(mount: Mount): { readonly defaultSeconds: number; readonly maxSeconds: number } {
    return {
      defaultSeconds: mount.config.default_lease_ttl || this.#facts.systemTtls.defaultSeconds,
      maxSeconds: mount.config.max_lease_ttl || this.#facts.systemTtls.maxSeconds,
    };
  }

  storage(mount: Mount): Storage {
    return this.#store.below(storagePrefix(mount));
  }

  /** Creates and stores a mount. What is left out has the server's default. */
  add(spec: Partial<Mount> & Pick<Mount, 'path' | 'type'>): Mount {
    const isAuth = spec.path.startsWith('auth/');
    const mount: Mount = {
      class: isAuth ? 'auth' : 'secret',
      description: '',
      accessor: `${isAuth ? 'auth_' : ''}${spec.type}_${this.#random.hex(8)}`,
      uuid: this.#random.uuid(),
      local: false,
      seal_wrap: false,
      external_entropy_access: false,
      options: null,
      config: defaultMountConfig(isAuth),
      plugin_version: '',
      running_plugin_version: pluginVersion(this.#facts, isAuth ? 'auth' : 'secret', spec.type),
      ...spec,
    };
    this.put(mount);
    return mount;
  }

  put(mount: Mount): void {
    this.#store.put(prefix + mount.path, mount);
  }

  /** Moves a mount with its data to another path. */
  move({ tainted: _, ...mount }: Mount, path: string): void {
    this.#store.delete(prefix + mount.path);
    this.put({ ...mount, path });
  }

  /** Deletes a mount with its data. */
  remove(mount: Mount): void {
    this.#store.delete(prefix + mount.path);
    this.#store.deletePrefix(storagePrefix(mount));
  }

  /** A mount that another version created runs with this version's plugin, or without one. */
  #running(mount: Mount): Mount {
    const version = pluginVersion(this.#facts, mount.class, mount.type);
    const { lacksPlugins, openbao } = this.#facts;
    const storedVersion = mount.running_plugin_version;
    if (storedVersion === version && !mount.dead) return mount;
    if (!lacksPlugins.includes(mount.type)) return { ...mount, dead: false, running_plugin_version: version };
    return { ...mount, dead: true, running_plugin_version: openbao ? '' : storedVersion };
  }

  #table(): Map<string, Mount> {
    const version = this.#store.version(prefix);
    if (version !== this.#version) {
      this.#byPath = new Map(
        this.#store
          .keys(prefix)
          .map(path => [path, this.#running(this.#store.get<Mount>(prefix + path) as Mount)]),
      );
      this.#version = version;
    }
    return this.#byPath;
  }
}

export function defaultMountConfig(isAuth: boolean): MountConfig {
  const config: MountConfig = { default_lease_ttl: 0, max_lease_ttl: 0, force_no_cache: false };
  return isAuth ? { ...config, token_type: 'default-service' } : config;
}

function storagePrefix(mount: Mount): string {
  return `${mount.class === 'auth' ? 'auth' : 'logical'}/${mount.uuid}/`;
}

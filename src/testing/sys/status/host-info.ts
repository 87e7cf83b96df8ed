import { hostname } from 'node:os';
import { nodeOf } from '../../cluster/node-of.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import { noList } from '../../endpoint/no-list.ts';
import { struct } from '../../wire/go-json-write.ts';
import { goTime } from '../../wire/go-time.ts';
import type { Json, JsonObject } from '../../wire/json.ts';

const gib = 2 ** 30;
const processors = 2;
const daySeconds = 86_400;

const routes = endpoints({
  'LIST /sys/host-info': noList,
  'GET /sys/host-info': {
    fields: {},
    run(call) {
      const { openbao } = nodeOf(call).facts;
      const nowSeconds = Math.floor(call.core.now() / 1000);
      return {
        data: {
          cpu: each(processor),
          cpu_times: each(processorTime),
          disk: [disk()],
          host: host(nowSeconds, openbao),
          memory: memory(),
          timestamp: goTime(call.core.now()),
        },
      };
    },
  },
});

/**
 * The machine that a server runs on. It is fictional, so that responses are the same everywhere: two processors, 8
 * GiB of memory, one disk of 100 GiB, up for a day. Only the host name is real, as in `sys/ha-status`.
 */
export const hostInfoRoutes: RouteTable = routes;

function each(make: (index: number) => Json): readonly Json[] {
  return Array.from({ length: processors }, (_, index) => make(index));
}

function processor(index: number): JsonObject {
  return struct({
    cpu: index,
    vendorId: 'FakeVendor',
    family: '1',
    model: '1',
    stepping: 0,
    physicalId: '0',
    coreId: String(index),
    cores: 1,
    modelName: 'Fake processor',
    mhz: 2000,
    cacheSize: 1024,
    flags: ['fpu'],
    microcode: '0x1',
  });
}

function processorTime(index: number): JsonObject {
  return struct({
    cpu: `cpu${index}`,
    user: 3600,
    system: 600,
    idle: daySeconds - 4200,
    nice: 0,
    iowait: 0,
    irq: 0,
    softirq: 0,
    steal: 0,
    guest: 0,
    guestNice: 0,
  });
}

function disk(): JsonObject {
  return struct({
    path: '/',
    fstype: 'ext2/ext3',
    total: 100 * gib,
    free: 60 * gib,
    used: 40 * gib,
    usedPercent: 40,
    inodesTotal: 4_000_000,
    inodesUsed: 400_000,
    inodesFree: 3_600_000,
    inodesUsedPercent: 10,
  });
}

function host(nowSeconds: number, openbao: boolean): JsonObject {
  return struct({
    hostname: hostname(),
    uptime: daySeconds,
    bootTime: nowSeconds - daySeconds,
    procs: 100,
    os: 'linux',
    platform: 'debian',
    platformFamily: 'debian',
    platformVersion: '12.0',
    kernelVersion: '6.1.0',
    kernelArch: 'x86_64',
    virtualizationSystem: openbao ? 'docker' : '',
    virtualizationRole: 'guest',
    hostid: '00000000-0000-4000-8000-000000000000',
  });
}

function memory(): JsonObject {
  const none = [
    'wired laundry buffers cached writeback dirty writebacktmp shared slab sreclaimable sunreclaim pagetables',
    'swapcached commitlimit committedas hightotal highfree lowtotal lowfree swaptotal swapfree mapped',
    'vmalloctotal vmallocused vmallocchunk hugepagestotal hugepagesfree',
  ];
  const zeros = Object.fromEntries(
    none
      .join(' ')
      .split(' ')
      .map(name => [name, 0]),
  );
  return struct({
    total: 8 * gib,
    available: 4 * gib,
    used: 4 * gib,
    usedPercent: 50,
    free: 4 * gib,
    active: 0,
    inactive: 0,
    ...zeros,
    hugepagesize: 2 ** 21,
  });
}

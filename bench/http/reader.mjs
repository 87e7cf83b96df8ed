// One client in a process of its own, under plain Node. Reads its first secret, then runs the loads that the parent sends.
import { setTimeout as sleep } from 'node:timers/promises';

const [, , file, address] = process.argv;
const startedMs = performance.now();
const { open } = await import(file);
const importMs = performance.now() - startedMs;
const read = open(address, process.env.TOKEN ?? 'hvs.token');
const { data } = await read();
const firstSecretMs = performance.now() - startedMs;
if (data.username !== 'app') throw new Error(`${file} did not return the secret`);

process.on('disconnect', () => process.exit());
process.on('message', async ({ atOnce, forMs, pauseMs }) => {
  const cpu = process.cpuUsage();
  const fromMs = performance.now();
  let reads = 0;
  const work = async () => {
    while (performance.now() - fromMs < forMs) {
      await read();
      reads += 1;
      if (pauseMs) await sleep(pauseMs);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, work));
  const { user, system } = process.cpuUsage(cpu);
  const perSecond = (1000 * reads) / (performance.now() - fromMs);
  if (pauseMs) globalThis.gc();
  const { rss, heapUsed } = process.memoryUsage();
  process.send({ reads, perSecond, cpuMicroseconds: (user + system) / reads, rss, heapUsed });
});
process.send({ importMs, firstSecretMs });

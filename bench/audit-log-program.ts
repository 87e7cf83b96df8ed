// One way to filter an audit log, in a process of its own. Times include the start of Node. audit-log.ts runs it.
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { type AuditLogEntry, auditAlerts, readAuditLog } from '../src/audit/index.ts';

export interface Measured {
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** A hash of the ids that the filter found. */
  readonly found: string;
  readonly peakMegabytes?: number;
}

const [reader, file = ''] = process.argv.slice(2);
const path = 'secret/data/pay';
const source = createReadStream(file, { highWaterMark: 1 << 20 });
const found = createHash('sha256');
let peakBytes = 0;

function note(id: string | undefined): void {
  found.update(`${id}\n`);
  peakBytes = Math.max(peakBytes, process.memoryUsage.rss());
}

function filter({ type, request }: AuditLogEntry): void {
  if (request.path === path && type === 'request') note(request.id);
}

if (reader === 'readAuditLog') {
  for await (const entry of readAuditLog(source)) filter(entry);
} else if (reader === 'auditAlerts') {
  for await (const { key } of auditAlerts(readAuditLog(source), { sensitivePaths: [path] })) note(key);
} else {
  let rest = '';
  for await (const text of source.setEncoding('utf8')) {
    const lines = (rest + text).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) filter(JSON.parse(line));
  }
}

const { user, system } = process.cpuUsage();
const measured: Measured = {
  seconds: process.uptime(),
  cpuSeconds: (user + system) / 1e6,
  found: found.digest('hex'),
  peakMegabytes: Math.round(peakBytes / 1e6),
};
console.log(JSON.stringify(measured));

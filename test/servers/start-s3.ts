import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BucketClient } from '../../src/node/bucket/bucket-client.ts';
import { ignoreS3Errors } from '../../src/node/bucket/bucket-error.ts';
import type { BackupBucketOptions } from '../../src/node/bucket/bucket-options.ts';
import { freePort } from './free-port.ts';
import { condaPrograms } from './install-from-conda.ts';
import { createDoomedFolder, removeDoomedFolder } from './reaper.ts';
import { StopPolling, waitUntil } from './wait-until.ts';

export interface S3Server extends AsyncDisposable {
  /** Creates an empty bucket, and returns the options for `backupBucket`. */
  createBucket(options?: { readonly objectLock?: boolean }): Promise<BackupBucketOptions>;
}

interface Command {
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

const credentials = { accessKeyId: 'testaccess', secretAccessKey: 'testsecret123' };
const region = 'us-east-1';

const products = {
  minio: { name: 'minio-server', version: '2025.01.20.14.49.07', binary: 'minio', command: minio },
  seaweedfs: { name: 'seaweedfs', version: '4.18', binary: 'weed', command: seaweedfs },
  rclone: { name: 'rclone', version: '1.73.3', binary: 'rclone', command: rclone },
};

/** Starts a server from conda-forge. It listens on loopback only, without telemetry and update checks. */
export async function startS3(product: 'minio' | 'seaweedfs' | 'rclone'): Promise<S3Server> {
  const { name, version, binary, command } = products[product];
  const program = join(await condaPrograms(name, version), binary);
  const folder = createDoomedFolder();
  mkdirSync(join(folder, 'data'));
  const port = await freePort();
  const { args, env } = await command(folder, port);
  const child = spawn(program, args, { cwd: folder, env: { HOME: folder, ...env }, stdio: 'ignore' });
  const ended = once(child, 'exit');
  let buckets = 0;
  const server: S3Server = {
    async createBucket({ objectLock = false } = {}) {
      const endpoint = `http://127.0.0.1:${port}`;
      const options = { bucket: `bucket-${++buckets}`, endpoint, region, credentials, environment: {} };
      const headers = objectLock ? { 'x-amz-bucket-object-lock-enabled': 'true' } : {};
      await new BucketClient(options)
        .send({ method: 'PUT', headers, permission: 's3:CreateBucket' })
        .catch(ignoreS3Errors(409));
      return options;
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await ended;
      removeDoomedFolder(folder);
    },
  };
  await waitUntil(`${product} stores an object`, async () => {
    if (child.exitCode !== null) throw new StopPolling(`${product} ended with ${child.exitCode}`);
    const client = new BucketClient(await server.createBucket());
    return await client.send({ method: 'PUT', name: 'ready', body: 'yes', permission: 's3:PutObject' });
  }).catch(async (error: unknown) => {
    await server[Symbol.asyncDispose]();
    throw error;
  });
  return server;
}

// Each command has `-dir=` with the folder, by which the reaper finds its process.

async function minio(folder: string, port: number): Promise<Command> {
  return {
    args: ['server', `--address=127.0.0.1:${port}`, `--certs-dir=${folder}/certs`, '--quiet', 'data'],
    env: {
      MINIO_ROOT_USER: credentials.accessKeyId,
      MINIO_ROOT_PASSWORD: credentials.secretAccessKey,
      MINIO_SITE_REGION: region,
      MINIO_KMS_SECRET_KEY: `backups:${Buffer.alloc(32, 1).toString('base64')}`,
      MINIO_UPDATE: 'off',
      MINIO_BROWSER: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
    },
  };
}

/** Its defaults are the machine's external address and fixed ports. */
async function seaweedfs(folder: string, port: number): Promise<Command> {
  const keys = { accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey };
  const identity = {
    name: 'test',
    credentials: [keys],
    actions: ['Admin', 'Read', 'Write', 'List', 'Tagging'],
  };
  writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities: [identity] }));
  const ports = [`-s3.port=${port}`, `-s3.port.grpc=${await freePort()}`, '-s3.port.iceberg=0'];
  for (const part of ['master', 'volume', 'filer'])
    ports.push(`-${part}.port=${await freePort()}`, `-${part}.port.grpc=${await freePort()}`);
  return {
    args: [
      '-logtostderr',
      'server',
      `-dir=${folder}/data`,
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
      '-master.telemetry=false',
      '-master.peers=none',
      '-master.volumeSizeLimitMB=64',
      '-volume.max=500',
      '-s3',
      '-s3.config=s3.json',
      `-filer.localSocket=${folder}/f.sock`,
      `-s3.localSocket=${folder}/s.sock`,
      ...ports,
    ],
  };
}

async function rclone(folder: string, port: number): Promise<Command> {
  const keys = `--auth-key=${credentials.accessKeyId},${credentials.secretAccessKey}`;
  return {
    args: [
      'serve',
      's3',
      '--config=',
      `--cache-dir=${folder}/cache`,
      `--addr=127.0.0.1:${port}`,
      keys,
      'data',
    ],
  };
}

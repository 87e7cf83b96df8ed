import { afterAll, beforeAll } from 'vitest';
import { describeBucket } from '../node/bucket/bucket-suite.ts';
import { type S3Server, startS3 } from '../servers/start-s3.ts';

let server: S3Server;
beforeAll(async () => {
  server = await startS3('minio');
});
afterAll(() => server?.[Symbol.asyncDispose]());

describeBucket('a bucket of MinIO', () => server, { pageSize: 1000, checksRegion: true, hasKms: true });

/** What needs Node: connections, the environment, files. The only room that imports `node:*`. */
export * from './backup-folder.ts';
export * from './certificates/index.ts';
export * from './credential-file.ts';
export * from './fallback-file.ts';
export * from './from-env.ts';
export * from './keys/index.ts';
export * from './logins/index.ts';
export * from './node-transport.ts';
export * from './nodes-from-srv.ts';
export * from './snapshot-file.ts';
export * from './spool.ts';

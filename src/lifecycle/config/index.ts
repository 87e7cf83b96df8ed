/** Writes the configuration files of servers. Pure: it knows no client, no network and no disk. */
export { renderSealConfig } from './render-seal-config.ts';
export { renderServerConfig } from './render-server-config.ts';
export type { SealConfig, SealConfigOptions } from './seal-config.ts';
export type { ConfiguredNode, ServerConfig } from './server-config.ts';

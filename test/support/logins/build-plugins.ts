// Builds Vault's auth plugins ahead of the tests, whose time limits a first build with Go would exceed.
import { authPlugins, buildPlugin } from './plugin-server.ts';

for (const name of authPlugins) await buildPlugin(name);

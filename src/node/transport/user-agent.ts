import manifest from '../../../package.json' with { type: 'json' };

/** Names this package in the logs of proxies and in audit logs, unless a request has its own `User-Agent`. */
export const userAgent: string = `vault-lifecycle/${manifest.version}`;

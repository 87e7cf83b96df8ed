/** Names this package in the logs of proxies and in audit logs, unless a request has its own `User-Agent`. */
export const userAgent = 'vault-lifecycle/0.1.0';

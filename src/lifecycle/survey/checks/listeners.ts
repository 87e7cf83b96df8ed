import { hostAndPort } from '../../../cluster/host-and-port.ts';
import { coversAllAddresses, isLoopback, isUnspecified } from '../addresses.ts';
import type { Check } from '../check.ts';
import { type NodesInspection, nameOf } from '../inspection.ts';
import type { SurveyedListener } from '../types/node.ts';
import { isCeremony } from './keys.ts';

export const listenerChecks: readonly Check[] = [
  {
    id: 'TLS-1',
    needs: 'every node',
    severity: 'critical',
    title: 'The client reaches every node over TLS',
    advice:
      'Give the listener a certificate, and use https:// addresses. Replace the tokens that were sent in clear.',
    run(view) {
      for (const { address } of view.nodes)
        if (address.startsWith('http:'))
          view.fail(`${address} is not encrypted`, { severity: isLoopback(address) ? 'high' : 'critical' });
    },
  },
  {
    id: 'TLS-2',
    needs: 'every node',
    severity: 'high',
    title: 'Every listener has modern TLS',
    advice:
      'Set tls_cert_file and tls_key_file. Remove tls_disable, tls_min_version and tls_cipher_suites. Restart the node.',
    run(view) {
      for (const [name, { switches, tlsMinVersion, cipherSuites }] of listeners(view)) {
        if (switches['tls_disable'])
          view.fail(`${name} has tls_disable`, {
            advice: 'Replace the tokens and secrets that were sent in clear.',
          });
        if (tlsMinVersion === 'tls10' || tlsMinVersion === 'tls11')
          view.fail(`${name} accepts ${tlsMinVersion}`);
        for (const suite of cipherSuites)
          if (/RC4|3DES|CBC|^TLS_RSA_/.test(suite)) view.fail(`${name} accepts ${suite}`);
      }
    },
  },
  {
    id: 'TLS-3',
    needs: 'every node',
    severity: 'medium',
    title: 'Every certificate is trusted and not about to expire',
    advice: 'Put a new certificate into tls_cert_file and tls_key_file, and send the server SIGHUP.',
    run(view) {
      for (const node of view.nodes)
        if (node.untrusted) view.fail(`${nameOf(node)}: the TLS handshake failed`, { severity: 'high' });
      for (const [name, certificate] of view.ofNodes(node => node.certificate)) {
        if (certificate === null) {
          view.unknown(`${name} is reached without TLS`);
          continue;
        }
        const daysLeft = -view.daysSince(certificate.notAfter);
        if (daysLeft < view.limits.certificateDays)
          view.fail(`the certificate of ${name} is valid until ${certificate.notAfter}`, {
            severity: daysLeft < 7 ? 'high' : 'medium',
          });
        if (certificate.subject === certificate.issuer)
          view.fail(`the certificate of ${name} is self-signed`);
      }
    },
  },
  {
    id: 'TLS-4',
    needs: 'every node',
    severity: 'high',
    title: 'Every node advertises an address that others can use',
    advice: "Set api_addr and cluster_addr to https:// and the node's own name, and restart it.",
    run(view) {
      // The configuration does not show an address that came from the environment, or that the server chose.
      const haNodes = view.see(view.survey.haNodes) ?? [];
      const configs = Array.from(view.configs(), ([, config]) => config);
      const forClients = [
        ...haNodes.map(node => node.api_address),
        ...configs.map(config => config.apiAddress),
      ];
      const forNodes = [
        ...haNodes.map(node => node.cluster_address),
        ...configs.map(config => config.clusterAddress),
        ...(view.see(view.survey.members) ?? []).map(({ address }) => address),
      ];
      // A cluster on one machine works with loopback addresses.
      const isLocal = view.nodes.every(({ address }) => isLoopback(address) || address.startsWith('unix:'));
      for (const address of [...forClients, ...forNodes].map(hostAndPort)) {
        if (isUnspecified(address))
          view.fail(`a node advertises ${address}, which other hosts cannot connect to`);
        else if (isLoopback(address))
          view.fail(`a node advertises ${address}, which only its own machine reaches`, {
            severity: isLocal ? 'low' : 'high',
          });
      }
      for (const address of forClients)
        if (address.startsWith('http:')) view.fail(`clients are sent to ${address}, without TLS`);
    },
  },
  {
    id: 'TLS-5',
    needs: 'every node',
    severity: 'low',
    title: 'The certificates of all nodes have the same issuer',
    advice: 'Finish the change of the CA, or make sure that every client trusts both.',
    run(view) {
      const issuers = new Map(
        Array.from(
          view.ofNodes(node => node.certificate),
          ([name, certificate]) => [certificate?.issuer, name],
        ),
      );
      if (issuers.has(undefined)) view.unknown(`${issuers.get(undefined)} is reached without TLS`);
      if (issuers.size > 1)
        for (const [issuer, name] of issuers) view.fail(`${name}: ${issuer ?? 'no certificate'}`);
    },
  },
  {
    id: 'LSN-1',
    needs: 'every node',
    severity: 'medium',
    title: 'No listener is configured to allow unauthenticated diagnostics',
    advice: 'Remove the option from the listener, restart the node, and give the scraper a token.',
    run(view) {
      for (const [name, { switches }] of listeners(view))
        for (const [option, isOn] of Object.entries(switches))
          if (isOn && option.startsWith('unauthenticated_')) view.fail(`${name} has ${option}`);
    },
  },
  {
    id: 'LSN-2',
    needs: 'every node',
    severity: 'high',
    title: 'No listener is configured to allow unauthenticated key ceremonies',
    advice: 'Remove the option from the listener, and restart the node.',
    run(view) {
      for (const [name, { switches }] of listeners(view))
        for (const [option, isOn] of Object.entries(switches))
          if (!isOn && option.startsWith('disable_unauthed_')) view.fail(`${name} has ${option} = false`);
    },
  },
  {
    id: 'LSN-3',
    needs: 'every node',
    severity: 'high',
    title: 'Only your proxies are trusted to report client addresses',
    advice:
      'List only your proxies in x_forwarded_for_authorized_addrs or proxy_protocol_authorized_addrs. Restart the node.',
    run(view) {
      for (const [name, { trustedProxies }] of listeners(view))
        if (coversAllAddresses(trustedProxies)) view.fail(`${name} trusts ${trustedProxies.join(', ')}`);
    },
  },
  {
    id: 'LSN-4',
    needs: 'every node',
    severity: 'medium',
    title: 'Diagnostics need a token',
    advice: 'Remove the unauthenticated_*_access options from the listener, and restart the node.',
    run(view) {
      for (const [name, { withoutToken }, node] of view.ofNodes(({ settings }) => settings))
        for (const [path, isPublic] of view.each(
          withoutToken.filter(entry => !isCeremony(entry)),
          node,
        ))
          if (isPublic) view.fail(`${name} serves ${path} without a token`);
    },
  },
];

function* listeners(view: NodesInspection): Iterable<[string, SurveyedListener]> {
  for (const [name, config] of view.configs())
    for (const listener of config.listeners)
      if (listener.type === 'tcp') yield [`the listener ${listener.address} of ${name}`, listener];
}

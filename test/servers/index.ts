/**
 * Starts real servers on this machine for tests and demos. This module must not depend on the client under test or on
 * the test runner.
 */
export type { CertificateAuthority, IssuedCertificate } from './certificate-authority.ts';
export { createCertificateAuthority } from './certificate-authority.ts';
export type { Availability, Flavor, FlavorId, StorageKind } from './flavors.ts';
export { flavorIdOf, flavorIds, flavors, selectedFlavors, serverAvailable } from './flavors.ts';
export type { InitializedCluster } from './init-and-unseal.ts';
export { initAndUnseal, unsealWith } from './init-and-unseal.ts';
export { plainRequest } from './plain-request.ts';
export { redactText } from './redact-text.ts';
export type { ServerNode } from './server-node.ts';
export type { Balancer } from './start-balancer.ts';
export { startBalancer } from './start-balancer.ts';
export type { ServerCluster, StartOptions } from './start-cluster.ts';
export { startCluster } from './start-cluster.ts';
export { waitUntil } from './wait-until.ts';

/**
 * Integrates real servers with the test runner: which tests run on which server, and which logs a failed test shows.
 * Nothing here starts a server.
 */
export { describeOnServer, describeOnServers } from './describe-on-server.ts';
export { showLogsIfThisTestFails, showLogsOfFailedTests } from './show-logs.ts';
export { skipWithoutServer } from './skip-without-server.ts';

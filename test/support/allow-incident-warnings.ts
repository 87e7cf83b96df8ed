/**
 * The nightly tests provoke incidents with keys, certificates, credential files and audit logs, and name policies that
 * they never write. They still fail on an unexpected warning about an option, or on any other of a server's.
 */
import { allowWarnings, guard } from './process-warnings.ts';

guard.allowedCodes = /_(?:KEYS|TLS|CREDENTIALS|AUDIT)$/;
allowWarnings(/Policy "\S+" does not exist/);

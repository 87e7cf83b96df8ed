/** Clients come from a second copy of the package, sessions from a third, and the rest from the sources. */
import { vi } from 'vitest';
import { packageCopy } from '../support/package-copy.ts';

vi.mock('../../src/client.ts', () => packageCopy('client.ts'));
vi.mock('../../src/session/open-session.ts', () => packageCopy('session/open-session.ts'));

import { selectedFlavors } from '../flavors.ts';
import { installServer } from '../install-server.ts';

/** The global setup of the live tests. It installs the servers of this run, and the summary names any that failed. */
export default async function installSelected(): Promise<void> {
  for (const id of selectedFlavors()) {
    await installServer(id, line => console.log(line)).catch((error: unknown) =>
      console.error(`${id}: NOT INSTALLED: ${error instanceof Error ? error.message : error}`),
    );
  }
}

import { type Workspace } from '@whoosh/workspace';

const FILL_TIMEOUT_MS = 60_000;

/** Without this, each measured run would compile the runtime of its collector again. A failure only costs that time. */
export async function buildCollectors(workspace: Workspace): Promise<void> {
  const { COLLECTORS } = await import('@whoosh/ecosystems/collectors');
  for (const line of COLLECTORS.flatMap(({ fillLine }) => fillLine ?? [])) {
    await using command = workspace.start(line, {});
    await command.wait(FILL_TIMEOUT_MS);
  }
}

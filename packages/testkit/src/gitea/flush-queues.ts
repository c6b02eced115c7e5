import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type GiteaServer } from '@whoosh/servers';

const TIMEOUT_MS = 10_000;
const NS_PER_MS = 1_000_000;

/** As `gitea manager flush-queues`: resolves when the server has handled all its pushes, checks and webhooks. False if a queue hangs. */
export async function flushQueues({ url, directory }: GiteaServer): Promise<boolean> {
  try {
    const settings = await readFile(join(directory, 'app.ini'), 'utf8');
    const token = /^INTERNAL_TOKEN *= *"?([^"\s]+)/m.exec(settings)?.[1];
    const response = await fetch(`${url}/api/internal/manager/flush-queues`, {
      method: 'POST',
      headers: { 'x-gitea-internal-auth': `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ Timeout: TIMEOUT_MS * NS_PER_MS }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false;
  }
}

import * as z from 'zod';

const Answer = z.object({ nonce: z.string() });

const PROBE_TIMEOUT_MS = 2_000;

export type ProbeResult =
  | { readonly result: 'agent' }
  /** The port is closed, or another process has it now. */
  | { readonly result: 'gone' }
  /** The port is open and does not answer in time. */
  | { readonly result: 'timeout' };

/** Asks the process at this address for its nonce. Only the nonce proves that it is the agent: another process can get the same pid. */
export async function probeAgent(adminUrl: string, nonce: string): Promise<ProbeResult> {
  try {
    const response = await fetch(new URL('/agent', adminUrl), {
      signal: AbortSignal.timeout(PROBE_TIMEOUT_MS),
      redirect: 'error',
    });
    const answer = Answer.safeParse(await response.json().catch(() => undefined));
    if (!answer.success || answer.data.nonce !== nonce) return { result: 'gone' };
    return { result: 'agent' };
  } catch (cause) {
    return { result: isClosed(cause) ? 'gone' : 'timeout' };
  }
}

/** Asks an agent to stop. The next probe shows whether it did. */
export async function requestStop(adminUrl: string, nonce: string): Promise<void> {
  await fetch(new URL('/stop', adminUrl), {
    method: 'POST',
    headers: { 'whoosh-agent-nonce': nonce },
    signal: AbortSignal.timeout(PROBE_TIMEOUT_MS),
    redirect: 'error',
  }).catch(() => undefined);
}

function isClosed(failure: unknown): boolean {
  const code = ((failure as { cause?: unknown }).cause as NodeJS.ErrnoException | undefined)?.code;
  return code === 'ECONNREFUSED' || code === 'ECONNRESET' || code === 'UND_ERR_SOCKET';
}

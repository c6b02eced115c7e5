/** Ctrl-C and SIGTERM abort the returned signal. A second Ctrl-C kills all processes at once. */
export function stopSignals(onImpatience: () => void): AbortSignal {
  const controller = new AbortController();
  const hear = (name: NodeJS.Signals): void => {
    // One SIGTERM or SIGHUP to a process group can arrive twice, because make or a shell passes it on.
    if (name === 'SIGINT' && controller.signal.aborted) onImpatience();
    controller.abort();
  };
  process.on('SIGINT', hear);
  process.on('SIGTERM', hear);
  process.on('SIGHUP', hear);
  return controller.signal;
}

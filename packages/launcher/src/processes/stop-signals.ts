/** Ctrl-C and SIGTERM abort the returned signal. A second Ctrl-C kills all processes at once. */
export function stopSignals(onImpatience: () => void): AbortSignal {
  const controller = new AbortController();
  const hear = (): void => {
    if (controller.signal.aborted) onImpatience();
    controller.abort();
  };
  process.on('SIGINT', hear);
  process.on('SIGTERM', hear);
  process.on('SIGHUP', hear);
  return controller.signal;
}

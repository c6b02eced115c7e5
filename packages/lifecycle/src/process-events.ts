export interface StopSignals {
  /** Resolves with the first signal. */
  readonly received: Promise<NodeJS.Signals>;
  /** The process stops for another reason, so the next signal counts as the second. */
  begin(): void;
}

/** The first signal stops the process in order. The second signal ends it at once. */
export function stopSignals(): StopSignals {
  const { promise: received, resolve } = Promise.withResolvers<NodeJS.Signals>();
  let isStopping = false;
  const onSignal = (signal: NodeJS.Signals) => {
    if (isStopping) process.exit(1);
    isStopping = true;
    resolve(signal);
  };
  process.on('SIGTERM', onSignal);
  process.on('SIGINT', onSignal);
  return { received, begin: () => void (isStopping = true) };
}

/** After an uncaught error the state of the process is unknown. So it ends, and its supervisor starts it again. */
export function onUncaught(end: (cause: unknown) => never): void {
  process.on('uncaughtException', end);
  process.on('unhandledRejection', end);
}

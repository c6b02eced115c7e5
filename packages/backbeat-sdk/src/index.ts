/** For programs that follow the beat: as an agent, as many agents, or as a listener. */
export { connect, listenToBeats, startFleetLink } from './connect.ts';
export {
  type ConnectOptions,
  type FleetOptions,
  type LinkSettings,
  type LinkSource,
  type ListenOptions,
} from './connect.ts';
export { CallError } from '@whoosh/contracts';
export { Agent } from './agent.ts';
export { type ClaimPublisher, type EmitOptions } from './claim-publisher.ts';
export { type ClaimInput, type ClaimProblem } from './domain/claim-body.ts';
export { Fleet } from './fleet.ts';
export { BeatListener, type CurrentWindow, type ListenerHealth, type ListenerProblem } from './listener.ts';
export { BeatLink, type LinkCounters, type LinkListener, type LinkLog } from './beat-link.ts';
export { type Beat } from '@whoosh/beat-rules';
export { BeatBudgetExceeded } from './beat-budget.ts';
export { type ReadinessChecks } from '@whoosh/nats-connect';
export { type BeatCallback } from './callback-queue.ts';
export { type ClaimCounters, type StoredClaim } from './claim-sender.ts';
export { CLAIM_RETRY_MAX_MS } from './domain/claim-retry.ts';
export { type MonotonicClock, systemMonotonicClock } from './monotonic-clock.ts';
export * from './deprecated/index.ts';

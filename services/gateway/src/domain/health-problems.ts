import { deployments, type gateway } from '@whoosh/contracts';
import * as z from 'zod';

/** `details.inbox` of a service that reads events through the inbox of `@whoosh/outbox`. */
const InboxDetails = z.object({
  paused: z.array(z.object({ consumer: z.string(), reason: z.string(), since: z.string() })),
  failing: z.array(
    z.object({
      consumer: z.string(),
      entity: z.string(),
      error: z.string(),
      attempts: z.number(),
      failing_since: z.string(),
    }),
  ),
  deferred: z.number(),
});
/** `details.repositories` of the monitor: the repositories that it cannot read. */
const RepositoryDetails = z.array(
  z.object({ name: z.string(), error: z.string(), since: z.string().nullish() }),
);

/** `details.skipped_issues` of the monitor: the issues that it cannot read or store. */
const SkippedIssues = z.array(
  z.object({ repository_id: z.string(), issue: z.string(), problem: z.string(), since: z.string() }),
);

/** What services report for a dependency that works or that they do not use. `locked` and `slewing` are states of the beat clock. */
const WORKING = new Set(['ok', 'connected', 'off', ...deployments.RUNTIMES, 'locked', 'slewing']);

export function isWorking(state: string): boolean {
  return WORKING.has(state);
}

/** Lists each failing dependency, consumer, entity and repository once, although several replicas may report it. */
export function healthProblems(
  replicas: readonly gateway.ReplicaHealth[],
  missingServices: readonly string[],
): gateway.HealthProblem[] {
  const missing = missingServices.map((service) =>
    problem('service', service, service, 'No process of this service answers on NATS.'),
  );
  const found = [...missing, ...replicas.flatMap(problemsOfReplica)];
  return [...new Map(found.map((one) => [`${one.kind} ${one.service} ${one.name}`, one])).values()];
}

export function proxyProblem(service: string): gateway.HealthProblem {
  return problem('service', service, service, 'The proxy does not answer, so agents can download nothing.');
}

function problemsOfReplica({
  service,
  dependencies,
  details,
}: gateway.ReplicaHealth): gateway.HealthProblem[] {
  const failedDependencies = Object.entries(dependencies).filter(([, state]) => !isWorking(state));
  const inbox = InboxDetails.safeParse(details['inbox']).data;
  const issues = SkippedIssues.safeParse(details['skipped_issues']).data;
  const repositories = RepositoryDetails.safeParse(details['repositories']).data;
  return [
    ...failedDependencies.map(([name, state]) => problem('dependency', service, name, state)),
    ...(inbox?.paused ?? []).map(({ consumer, reason, since }) => ({
      ...problem('consumer', service, consumer, reason),
      since,
    })),
    ...(inbox?.failing ?? []).map(({ consumer, entity, error, attempts, failing_since: since }) => ({
      ...problem('entity', service, `${consumer} ${entity}`, error),
      attempts,
      since,
    })),
    ...(inbox !== undefined && inbox.deferred > 0
      ? [
          problem(
            'deferred_messages',
            service,
            String(inbox.deferred),
            'A newer version must handle these messages.',
          ),
        ]
      : []),
    ...(issues ?? []).map(({ repository_id: repository, issue, problem: error, since }) => ({
      ...problem('entity', service, `issue ${issue} of repository ${repository}`, error),
      since,
    })),
    ...(repositories ?? []).map(({ name, error, since = null }) => ({
      ...problem('repository', service, name, error),
      since,
    })),
  ];
}

function problem(
  kind: gateway.HealthProblem['kind'],
  service: string,
  name: string,
  error: string,
): gateway.HealthProblem {
  return { kind, service, name, error, attempts: null, since: null };
}

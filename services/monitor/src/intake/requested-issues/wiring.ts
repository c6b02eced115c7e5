import { environments, repositories as contract } from '@whoosh/contracts';
import { type Forge } from '@whoosh/forge';
import { type Service } from '../../base/service.ts';
import { type OwnTrigger } from '../../tasks/own-trigger.ts';
import { continueRequestedIssues } from './continue-requested-issues.ts';
import { createRequestedIssue } from './create-issue-call.ts';
import { isRequestTrigger } from './domain/requested-issue.ts';
import * as requestedIssueStore from './store.ts';
import { requestAgentSetup } from './request-setup.ts';

/** Returns the rule that accepts the labels of the issues that it creates. */
export function wireRequestedIssues(service: Service, forge: Forge): OwnTrigger {
  const { bus, db, writer, clock, newId, log, whileWork } = service;
  const deps = { db, clock, forge };
  bus.serve(contract.createIssue, createRequestedIssue({ ...deps, writer, newId }));
  bus.serve(environments.requestAgentSetup, requestAgentSetup({ ...deps, bus, newId }));
  whileWork('requested issues', requestedIssueStore.hasDueRequests, () =>
    continueRequestedIssues({ ...deps, log }),
  );
  return async (repositoryId, content, user) =>
    isRequestTrigger(content, user, await requestedIssueStore.ofIssue(db, repositoryId, content.number ?? 0));
}

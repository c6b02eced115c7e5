import { type Principal } from '@whoosh/contracts';
import { expect, test } from 'vitest';
import { admit } from './admission.ts';
import { begun, newAgent, newDeployment, noDeployment, wantedSeat } from '../../../test/domain-fixtures.ts';
import { type Agent } from '../../agents/domain/agent.ts';
import { type Deployment } from '../../deployments/domain/deployment.ts';

const token = 'c'.repeat(64);
const deployment = newDeployment(wantedSeat, begun(1, token));
const ended = newDeployment(wantedSeat, begun(1, token), { type: 'unwanted', at: 2, reason: 'done' });
const untried = newDeployment();
const { agentId } = deployment;

const known = (source: Agent['source']): Agent => newAgent({ agentId, origin: { ...noDeployment, source } });
const join = (sha: string): Principal => ({ kind: 'join', id: 'join', role: 'none', token_sha256: sha });
const agent = (id: string, generation?: number): Principal => ({
  kind: 'agent',
  id,
  role: 'agent',
  ...(generation !== undefined && { generation }),
});
const service: Principal = { kind: 'service', id: 's', role: 'service' };
const user: Principal = { kind: 'user', id: 'u', role: 'admin' };

interface Row {
  name: string;
  principal: Principal | undefined;
  deployment?: Deployment;
  agent?: Agent;
  is: string;
}

test.each<Row>([
  { name: 'a request without a token', principal: undefined, is: 'unauthenticated' },
  { name: 'the join token of this deployment', principal: join(token), deployment, is: 'deployed' },
  { name: 'another join token', principal: join('d'.repeat(64)), deployment, is: 'unauthenticated' },
  { name: 'a join token without deployment', principal: join(token), is: 'unauthenticated' },
  {
    name: 'a join principal without a token hash',
    principal: { kind: 'join', id: 'join', role: 'none' },
    is: 'unauthenticated',
  },
  {
    name: 'a join principal without a token hash, before the first attempt',
    principal: { kind: 'join', id: 'join', role: 'none' },
    deployment: untried,
    is: 'unauthenticated',
  },
  {
    name: 'its join token after the deployment has ended',
    principal: join(token),
    deployment: ended,
    is: 'permission_denied',
  },
  {
    name: 'a deployed agent that renews its token',
    principal: agent(agentId, 1),
    deployment,
    agent: known('deployed'),
    is: 'deployed',
  },
  {
    name: 'the agent of an earlier attempt',
    principal: agent(agentId, 1),
    deployment: { ...deployment, generation: 2 },
    agent: known('deployed'),
    is: 'permission_denied',
  },
  {
    name: 'a deployed agent whose token names no generation',
    principal: agent(agentId),
    deployment,
    agent: known('deployed'),
    is: 'unauthenticated',
  },
  {
    name: 'a deployed agent whose deployment has ended',
    principal: agent(agentId, 1),
    deployment: ended,
    agent: known('deployed'),
    is: 'permission_denied',
  },
  {
    name: 'a registered agent that renews its token',
    principal: agent(agentId),
    agent: known('registered'),
    is: 'registered',
  },
  {
    name: 'an agent that registers another one',
    principal: agent('other'),
    agent: known('registered'),
    is: 'permission_denied',
  },
  { name: 'an agent that is not registered', principal: agent(agentId), is: 'permission_denied' },
  { name: 'a service for an agent without a deployment', principal: service, is: 'registered' },
  {
    name: 'a service for the agent of a deployment',
    principal: service,
    deployment,
    is: 'permission_denied',
  },
  {
    name: 'a service for an agent that was deployed',
    principal: service,
    agent: known('deployed'),
    is: 'permission_denied',
  },
  { name: 'a user', principal: user, is: 'permission_denied' },
])('$name: $is', (row) => {
  const admission = admit(row.principal, agentId, row.deployment, row.agent);
  expect(admission.isAdmitted ? admission.origin.source : admission.code).toBe(row.is);
});

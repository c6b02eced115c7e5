import { agents, deployments, tasks } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const agent = { params: { agentID: 'agent_id' }, tag: 'agents' };

export const AGENT_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/agents',
      who: 'any',
      tag: 'agents',
      operation: 'listAgents',
      limited: 'filtered',
      message: 'Agents',
    },
    agents.listAgents,
  ),
  callRoute(
    {
      method: 'post',
      path: '/api/v1/agents/register',
      who: 'register',
      allowsRuns: true,
      tag: 'agents',
      operation: 'registerAgent',
      message: 'Agent registered',
      lenient: true,
    },
    agents.registerAgent,
  ),
  callRoute(
    {
      ...agent,
      method: 'get',
      path: '/api/v1/agents/{agentID}',
      who: 'any',
      operation: 'getAgent',
      limited: { read: 'agent' },
      message: 'Agent',
    },
    agents.getAgent,
  ),
  callRoute(
    {
      ...agent,
      method: 'put',
      path: '/api/v1/agents/{agentID}/status',
      who: 'agent-or-service',
      allowsRuns: true,
      operation: 'setAgentStatus',
      message: 'Status stored',
      lenient: true,
    },
    agents.setAgentStatus,
  ),
  callRoute(
    {
      ...agent,
      method: 'put',
      path: '/api/v1/agents/{agentID}/working-time',
      who: 'agent-or-service',
      operation: 'reportWork',
      message: 'Working time stored',
      lenient: true,
    },
    agents.reportWork,
  ),
  callRoute(
    {
      ...agent,
      method: 'put',
      path: '/api/v1/agents/{agentID}/slot',
      who: 'agent',
      operation: 'requestSlot',
      message: 'Request stored',
      lenient: true,
    },
    agents.requestSlot,
  ),
  callRoute(
    {
      ...agent,
      method: 'put',
      path: '/api/v1/agents/{agentID}/provider-wait',
      who: 'agent',
      operation: 'reportWait',
      message: 'Wait stored',
      lenient: true,
    },
    tasks.reportWait,
    // A provider can repeat its key in an error, and the reason becomes a comment on the issue.
    ({ wait, ...request }, { mask }) => ({
      ...request,
      wait: wait && { ...wait, reason: mask(wait.reason) },
    }),
  ),
  callRoute(
    {
      method: 'get',
      path: '/api/v1/bootstrap-peers',
      who: 'any',
      agentScope: 'all',
      tag: 'agents',
      operation: 'listBootstrapPeers',
      limited: 'refused',
      message: 'Bootstrap peers',
    },
    agents.listPeers,
  ),
  callRoute(
    {
      method: 'get',
      path: '/api/v1/topology',
      who: 'any',
      tag: 'agents',
      operation: 'getTopology',
      limited: 'refused',
      message: 'Topology',
    },
    agents.getTopology,
  ),
];

export const DEPLOYMENT_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/deployments',
      who: 'any',
      tag: 'deployments',
      operation: 'listDeployments',
      limited: 'filtered',
      message: 'Deployments',
    },
    deployments.listDeployments,
  ),
  callRoute(
    {
      method: 'get',
      path: '/api/v1/deployments/{deploymentID}',
      params: { deploymentID: 'id' },
      who: 'any',
      tag: 'deployments',
      operation: 'getDeployment',
      limited: { read: 'deployment' },
      message: 'Deployment',
    },
    deployments.getDeployment,
  ),
];

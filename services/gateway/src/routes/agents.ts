import { agents, deployments, tasks } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const agent = { params: { agentID: 'agent_id' } };

export const AGENT_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/agents', agents.listAgents, {
    who: 'any',
    operation: 'listAgents',
    limited: 'filtered',
    message: 'Agents',
  }),
  callRoute('post', '/api/v1/agents/register', agents.registerAgent, {
    who: 'register',
    allowsRuns: true,
    operation: 'registerAgent',
    message: 'Agent registered',
    lenient: true,
  }),
  callRoute('get', '/api/v1/agents/{agentID}', agents.getAgent, {
    ...agent,
    who: 'any',
    operation: 'getAgent',
    limited: { read: 'agent' },
    message: 'Agent',
  }),
  callRoute('put', '/api/v1/agents/{agentID}/status', agents.setAgentStatus, {
    ...agent,
    who: 'agent-or-service',
    allowsRuns: true,
    operation: 'setAgentStatus',
    message: 'Status stored',
    lenient: true,
  }),
  callRoute('put', '/api/v1/agents/{agentID}/working-time', agents.reportWork, {
    ...agent,
    who: 'agent-or-service',
    operation: 'reportWork',
    message: 'Working time stored',
    lenient: true,
  }),
  callRoute('put', '/api/v1/agents/{agentID}/slot', agents.requestSlot, {
    ...agent,
    who: 'agent',
    operation: 'requestSlot',
    message: 'Request stored',
    lenient: true,
  }),
  callRoute('put', '/api/v1/agents/{agentID}/provider-wait', tasks.reportWait, {
    ...agent,
    who: 'agent',
    operation: 'reportWait',
    message: 'Wait stored',
    lenient: true,
    // A provider can repeat its key in an error, and the reason becomes a comment on the issue.
    prepare: ({ wait, ...request }, { mask }) => ({
      ...request,
      wait: wait && { ...wait, reason: mask(wait.reason) },
    }),
  }),
  callRoute('get', '/api/v1/bootstrap-peers', agents.listPeers, {
    who: 'any',
    agentScope: 'all',
    operation: 'listBootstrapPeers',
    limited: 'refused',
    message: 'Bootstrap peers',
  }),
  callRoute('get', '/api/v1/topology', agents.getTopology, {
    who: 'any',
    operation: 'getTopology',
    limited: 'refused',
    message: 'Topology',
  }),
];

export const DEPLOYMENT_ROUTES: readonly Route[] = [
  callRoute('get', '/api/v1/deployments', deployments.listDeployments, {
    who: 'any',
    operation: 'listDeployments',
    limited: 'filtered',
    message: 'Deployments',
  }),
  callRoute('get', '/api/v1/deployments/{deploymentID}', deployments.getDeployment, {
    params: { deploymentID: 'id' },
    who: 'any',
    operation: 'getDeployment',
    limited: { read: 'deployment' },
    message: 'Deployment',
  }),
];

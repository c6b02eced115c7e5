export { agentEnv, agentProblems, isPoolAgent, poolAgentProblems } from './agent-env.ts';
export { AgentSession, stopSelf, withinTime } from './agent-session.ts';
export { Credentials } from './credentials.ts';
export { tokenValidityMs } from './domain/token-validity.ts';
export { Rest, RestError } from './rest.ts';
export { sendRequest } from './send-request.ts';

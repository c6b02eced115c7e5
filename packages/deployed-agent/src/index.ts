export {
  agentEnv,
  agentProblems,
  type AgentSessionEnv,
  isPoolAgent,
  poolAgentProblems,
} from './agent-env.ts';
export { AgentSession, stopSelf, withinTime } from './agent-session.ts';
export { Credentials } from './credentials.ts';
export { tokenValidityMs } from './domain/token-validity.ts';
export { Rest, RestError, type RestOptions, type TokenSource } from './rest.ts';
export { sendRequest } from './send-request.ts';

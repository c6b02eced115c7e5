/**
 * An agent host that the orchestrator starts before it is needed. It loads its code, and then waits without a timer for the variables of an
 * agent. With the sandbox, it can become one agent after another.
 */
import { runOnRequest } from '@whoosh/lifecycle';
import { agentHost } from './agent-host.ts';
import './run-round.ts';

await runOnRequest(agentHost);

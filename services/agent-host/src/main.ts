import { runService } from '@whoosh/lifecycle';
import { agentHost } from './agent-host.ts';

await runService(agentHost());

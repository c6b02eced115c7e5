/**
 * An agent host that the orchestrator starts before it is needed. It loads its code, and then waits without a timer. Its standard input
 * brings the variables of one agent as JSON. If the input ends without them, the orchestrator has ended, and so does this process.
 */
import { text } from 'node:stream/consumers';
import './agent-host.ts';
import './config.ts';
import './run-round.ts';

const line = await text(process.stdin);
if (!line.endsWith('\n')) process.exit(0);
Object.assign(process.env, JSON.parse(line));
await import('./main.ts');

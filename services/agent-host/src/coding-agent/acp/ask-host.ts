/** The program of Codex's hook. It passes the tool call on its input to the host, and fails with the reason of a rejection. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';

// An HTTP agent of its own keeps the request away from a proxy of the environment.
const question = request(process.env['WHOOSH_HOOK_URL'] ?? '', { method: 'POST', agent: false });
process.stdin.pipe(question);
const [answer] = (await once(question, 'response')) as [IncomingMessage];
process.stderr.write(await text(answer));
process.exitCode = answer.statusCode === 204 ? 0 : 2;

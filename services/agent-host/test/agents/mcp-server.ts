/** A small MCP server with one tool. As a program, it speaks over stdio and takes its word from the variable WORD. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { createMcpHandler, McpServer } from '@modelcontextprotocol/server';
import { serveStdio } from '@modelcontextprotocol/server/stdio';
import * as z from 'zod';

function handbook(word: string): McpServer {
  const server = new McpServer({ name: 'handbook', version: '1.0.0' });
  server.registerTool(
    'lookup',
    { description: 'Reads a page of the handbook.', inputSchema: z.object({ path: z.string() }) },
    ({ path }) => ({ content: [{ type: 'text', text: `${path} says ${word}` }] }),
  );
  return server;
}

/** Over HTTP, the word is the header `x-word` of the request. */
export async function startMcpServer(): Promise<{ readonly url: string } & Disposable> {
  const handler = createMcpHandler(({ requestInfo }) => handbook(requestInfo?.headers.get('x-word') ?? ''));
  const server = createServer((request, response) => {
    const serve = async (): Promise<void> => {
      const { method = 'GET', headers } = request;
      const body = method === 'POST' ? new Uint8Array(await buffer(request)) : null;
      const answer = await handler.fetch(
        new Request(url, { method, body, headers: headers as Record<string, string> }),
      );
      response.writeHead(answer.status, Object.fromEntries(answer.headers)).flushHeaders();
      for await (const chunk of answer.body ?? []) response.write(chunk);
      response.end();
    };
    serve().catch(() => response.destroy());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/mcp`;
  return { url, [Symbol.dispose]: () => server.close().closeAllConnections() };
}

if (import.meta.main) serveStdio(() => handbook(process.env['WORD'] ?? ''));

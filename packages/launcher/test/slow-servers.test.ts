/** What the launcher does when the other side is slow, but works. */
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type RequestListener } from 'node:http';
import { type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { download } from '@whoosh/servers';
import { runProgram } from '@whoosh/servers/processes';
import { temporaryDirectory } from '@whoosh/servers/testing';
import { expect, onTestFinished, test } from 'vitest';
import { Rest } from '../src/run/rest.ts';
import { reportWithAgents } from '../src/sample/first-report.ts';
import { addRepository } from '../src/sample/watch-main-workflow.ts';

async function serve(answer: RequestListener): Promise<string> {
  const server = createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('a download goes on while data arrives, and fails when it stops', async () => {
  await using directory = await temporaryDirectory();
  const url = await serve((request, response) => {
    const send = (left: number): void => {
      if (left > 0) response.write('x', () => setTimeout(send, 50, left - 1));
      else if (request.url === '/whole') response.end();
    };
    send(request.url === '/whole' ? 50 : 1);
  });
  const file = join(directory.path, 'program');
  await download(`${url}/whole`, file, 2_000);
  expect(await readFile(file)).toHaveLength(50);
  await expect(download(`${url}/part`, file, 100)).rejects.toThrow('no further data within 0.1 s');
});

test('a program that reaches its limit is not said to have failed by itself', async () => {
  await expect(runProgram('sleep', ['60'], { timeoutMs: 100 })).rejects.toThrow('was stopped after 0.1 s');
});

test('the sample adds its repository although the monitor answers late, but not against a refusal', async () => {
  const statuses = [504, 409, 503, 200, 403];
  const body = JSON.stringify({ data: { items: [{ full_name: 'acme/orders', sync_status: 'active' }] } });
  const rest = new Rest(await serve((_, response) => response.writeHead(statuses.shift()!).end(body)), '');
  const add = () => addRepository(rest, 'acme/orders', new AbortController().signal);
  await add();
  await expect(add()).rejects.toThrow('answered 403');
});

test('when no window has all agents, the report with the most of them is found', async () => {
  const windows = [['other'], ['a'], ['a', 'b'], ['b', 'c']];
  const items = windows.map((_, at) => ({ window_id: String(at), from_beat: at, state: 'reported' }));
  const url = await serve((request, response) => {
    const at = Number(request.url?.split('/').at(-1));
    const details = windows[at]?.map((id) => ({ agent_id: id }));
    response.end(JSON.stringify(details ? { report: items[at], details } : { items }));
  });
  expect(await reportWithAgents(url, ['b', 'c'])).toEqual({ report: items[3], reporters: 2 });
  expect(await reportWithAgents(url, ['a', 'b', 'c'])).toEqual({ report: items[2], reporters: 2 });
  expect(await reportWithAgents(url, ['d'])).toBeUndefined();
});

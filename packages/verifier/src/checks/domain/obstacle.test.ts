import { expect, test } from 'vitest';
import { findObstacle, sharedObstacle } from './obstacle.ts';

const find = (line: string) => findObstacle(1, [line], 1);

test.each([
  ['dial tcp 127.0.0.1:5432: connect: connection refused', 'service'],
  ['django.db.utils.OperationalError: (2002, "Can\'t connect to local server")', 'service'],
  ['java.lang.IllegalStateException: Could not find a valid Docker environment.', 'docker'],
  ['  cause: tunnel error: unsuccessful', 'proxy'],
  ["fatal: unable to access 'https://example.com/a/': CONNECT tunnel failed, response 403", 'proxy'],
  ["ProxyError('Unable to connect to proxy', OSError('Tunnel connection failed: 403 Forbidden'))", 'proxy'],
  ['Proxy tunneling failed: ForbiddenUnable to establish SSL connection.', 'proxy'],
  ['cause: RequestAbortedError [AbortError]: Proxy response (403) !== 200 when HTTP Tunneling', 'proxy'],
  ['java.io.IOException: Unable to tunnel through proxy. Proxy returns "HTTP/1.1 403 Forbidden"', 'proxy'],
  // WHOOSH adds this line to any failure, also when only the telemetry of a tool was refused.
  ['WHOOSH agents may not connect to telemetry.example.com:443.', undefined],
  ["E   ModuleNotFoundError: No module named 'yaml'", 'program'],
  ['error: no such command: `nextest`', 'program'],
  ['error[E0554]: `#![feature]` may not be used on the stable release channel', 'program'],
  ['pytest: error: unrecognized arguments: --cov=service', 'program'],
  ['Error: spawnSync ffmpeg ENOENT', 'program'],
  ["E   KeyError: 'SECRET_KEY'", 'setting'],
  ['Error: DATABASE_URL is not set', 'setting'],
  ["Error: ENOENT: no such file or directory, open 'config/local.json'", 'setting'],
  ['OSError: [Errno 28] No space left on device', 'machine'],
  ["  signal: 'SIGKILL'", 'killed'],
  ['make: *** [Makefile:2: test] Killed', 'killed'],
  ["Error: Cannot find module './own.js'", undefined],
  ['✔ retries after ECONNREFUSED (2ms)', undefined],
  ['AssertionError: 3 is not 4', undefined],
])('the line %s shows the cause %s', (line, cause) => {
  expect(find(line)?.cause).toBe(cause);
});

test('a client that quotes the answer of the proxy was refused, but a refusal alone explains no failure', () => {
  const answers = ['WHOOSH agents may not connect to example.com:443.'];
  const causeOf = (line: string) => findObstacle(1, [line], 0, answers)?.cause;
  expect(causeOf(`Get "https://example.com/a": ${answers[0]}`)).toBe('proxy');
  expect(causeOf(`403 "${answers[0]}" (Net::HTTPClientException)`)).toBe('proxy');
  expect(causeOf('AssertionError: 3 is not 4')).toBeUndefined();
});

test('a kill names its signal and memory, but 137 failed tests are no kill', () => {
  expect(findObstacle(137, [], 0)?.text).toMatch(/SIGKILL.*memory/);
  expect(findObstacle(137, [], 137)).toBeUndefined();
});

test('another missing package is another obstacle', () => {
  expect(sharedObstacle(find("No module named 'a'"), find("No module named 'b'"))).toBeUndefined();
});

test.each([
  ['make: bison: No such file or directory', 'make: *** [Makefile:2: test] Error 127'],
  ['/bin/sh: 1: bison: not found', 'make[1]: *** [Makefile:2: test] Error 127'],
  [
    '    raise child_exception_type(errno_num, err_msg, err_filename)',
    "FileNotFoundError: [Errno 2] No such file or directory: 'bison'",
  ],
  ['java.io.IOException: Cannot run program "bison": error=2, No such file or directory', ''],
])('the lines %j and %j name the missing program', (...lines) => {
  expect(findObstacle(2, lines, 0)).toMatchObject({
    cause: 'program',
    text: expect.stringMatching(/^`bison` is not installed\. It prints .*bison/) as string,
  });
});

test('a file that Python cannot open is no program', () => {
  expect(find("FileNotFoundError: [Errno 2] No such file or directory: 'VERSION'")?.cause).toBe('setting');
});

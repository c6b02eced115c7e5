import { expect, test } from 'vitest';
import { reasonInLog } from './reason-in-log.ts';

const stopped = '{"level":"info","exit_code":0,"msg":"service stopped"}';
const error = '{"level":"error","err":{"message":"disk full"},"msg":"work ended without a result"}';

test.each([
  [
    'the reason that the agent gave',
    [error, '{"level":"info","reason":"no contact","msg":"agent stops"}', stopped],
    'no contact',
  ],
  ['its last error', [error, stopped], 'work ended without a result: disk full'],
  ['an error without a cause', ['{"level":"fatal","msg":"port in use"}', stopped], 'port in use'],
  [
    'the last line that is no entry, if none is an error',
    ['{"level":"info"}', 'agent-sim: CHORUS_TASK_ID is required'],
    'agent-sim: CHORUS_TASK_ID is required',
  ],
  ['nothing for an agent that has logged no error', ['{"level":"info","msg":"registered"}'], undefined],
  ['nothing for an empty log', [], undefined],
  ['nothing strange for strange lines', ['null', '7', '{'], '{'],
])('finds %s', (_what, lines, expected) => {
  expect(reasonInLog(lines)).toBe(expected);
});

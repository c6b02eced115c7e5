import { expect, test } from 'vitest';
import { allowedPaths, commandsIn } from './commands.ts';

test.each([
  ['@whoosh plan', [{ name: 'plan' }]],
  ['Looks right.\r\n\r\n@Whoosh: Go!\r\n', [{ name: 'go' }]],
  ['Keep the API.\n@bot plan.', [{ name: 'plan' }]],
  ['@whoosh reproduce since v1.4.', [{ name: 'reproduce', since: 'v1.4' }]],
  ['@whoosh reproduce since `release/1.4`', [{ name: 'reproduce', since: 'release/1.4' }]],
  ['@whoosh reproduce\n@whoosh brief', [{ name: 'reproduce' }, { name: 'brief' }]],
  ['@whoosh go through the handlers', []],
  ['Then @whoosh go', []],
  ['@whoosh plan since v1', []],
  ['@ada go\n@whoosh why?', []],
  ['> @whoosh go', []],
  ['```\n@whoosh go\n```', []],
  ['Write `@whoosh go`', []],
])('%j', (body, commands) => {
  expect(commandsIn(body, ['whoosh', 'bot'])).toEqual(commands);
});

test.each([
  [
    'Yes.\r\n\r\n@Whoosh allow test/__snapshots__/a.snap, ./b.snap.\r\n',
    ['test/__snapshots__/a.snap', 'b.snap'],
  ],
  ['@whoosh allow `my tests/a.js` "b c.js"\n@whoosh: allow d', ['my tests/a.js', 'b c.js', 'd']],
  ['Yes, I allow a.snap', []],
  ['Do not write @whoosh allow a.snap', []],
  ['> @whoosh allow a.snap\n\nNo.', []],
  ['```\n@whoosh allow a.snap\n```', []],
  ['<!--\n@whoosh allow a.snap\n-->', []],
  ['@ada allow a.snap', []],
])('%j allows %j', (body, paths) => {
  expect(allowedPaths(body, ['whoosh'])).toEqual(paths);
});

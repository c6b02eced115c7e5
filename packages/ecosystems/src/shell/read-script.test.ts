import { expect, test } from 'vitest';
import { commandsOf, simpleCommands } from './read-script.ts';

test.each([
  ['jest -t "a && b; c" | tee log', ['jest -t "a && b; c"', 'tee log']],
  ['(cd web && CI=1 npm test) # a; b', ['cd web', 'CI=1 npm test']],
  ["bash -ec 'lint\nif check; then pytest; fi'", ['lint', 'check', 'pytest']],
])('%j has the commands %j', (script, commands) => {
  expect(simpleCommands(script)).toEqual(commands);
});

test('a fragment of a script is not lost', () => {
  expect(simpleCommands('fi; exit 0')).toContain('fi; exit 0');
});

test('a statement keeps its pipe and its quoted text', () => {
  expect(commandsOf('eslint "a && b" \\\n  . && jest | tee log')).toEqual([
    'eslint "a && b" .',
    'jest | tee log',
  ]);
});

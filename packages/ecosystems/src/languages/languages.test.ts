import { describe, expect, test } from 'vitest';
import { COMPILE_ERRORS } from './conventions.ts';
import { findLanguage, findNames, GUESSES, LANGUAGES, type Patterns } from './index.ts';

function patternsIn(value: unknown): Patterns {
  if (Array.isArray(value) && value[0] instanceof RegExp) return [[value[0], String(value[1])]];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(patternsIn) : [];
}

test('each pattern matches its example, and has no flag or back reference that a join would break', () => {
  const patterns = patternsIn([GUESSES, COMPILE_ERRORS, LANGUAGES]);
  expect(patterns.length).toBeGreaterThan(100);
  expect(patterns.filter(([pattern, example]) => !pattern.test(example))).toEqual([]);
  expect(patterns.filter(([{ flags, source }]) => flags !== '' || /\\[1-9]/.test(source))).toEqual([]);
});

describe.each(LANGUAGES)('$name', (language) => {
  test('has its endings to itself', () => {
    expect(language.endings.filter((ending) => findLanguage(`a.${ending}`) !== language)).toEqual([]);
  });
});

test.each(['missingName', 'missingExport', 'missingModule', 'missingDependency'] as const)(
  'each message of the kind %s gives one name',
  (kind) => {
    for (const [pattern, example] of LANGUAGES.flatMap(({ messages }) => messages?.[kind] ?? []))
      expect(findNames(kind, example)).toEqual([pattern.exec(example)?.[1]]);
  },
);

import { RECOGNISED } from '@whoosh/ecosystems';
import { RUNNERS } from '@whoosh/ecosystems/runners';
import { expect, test } from 'vitest';
import { expectConformance } from './conform.ts';
import { replay } from './recording.ts';
import { ALL_SAMPLES } from './samples.ts';

test('each listed runner and each ecosystem with a recogniser has a sample, and no other folder has one', () => {
  expect(new Set(ALL_SAMPLES.map(({ folder }) => folder))).toEqual(
    new Set([
      ...RECOGNISED.map(({ name }) => `ecosystems/${name.toLowerCase()}`),
      // No run of a test framework for .NET has been recorded.
      ...RUNNERS.filter(({ name }) => name !== 'dotnet-test').map(({ name }) => `runners/${name}`),
    ]),
  );
});

test.concurrent.each(ALL_SAMPLES)('the recorded runs of $title prove its fix', (sample) =>
  expectConformance(sample, replay(sample)),
);

import { expect, test } from 'vitest';
import { plain, table } from './markdown.ts';
import { readMetrics } from './metrics.ts';
import { readSections } from './settings.ts';

test('a comment describes the settings up to the next comment or empty line', () => {
  const example = '# All.\n\n# --- NATS\n# One\n# and two\n#A=1\n#B=\n# Three\n#C=x=y\n\n#D=\n';
  const { introduction, sections } = readSections(example);
  expect(introduction).toBe('All.');
  expect(
    sections[0]?.groups.map(({ meaning, settings }) => [meaning, ...settings.flatMap(Object.values)]),
  ).toEqual([
    ['One and two', 'A', '1', 'B', ''],
    ['Three', 'C', 'x=y'],
    ['', 'D', ''],
  ]);
});

test('a metric has its labels and help, and one that cannot be read is an error', () => {
  const source = `new Counter({ name: 'a_total', help: "It's a", labelNames: ['x', 'y'], registers }); gauge('b', 'B');`;
  expect(readMetrics('m.ts', source)).toEqual([
    { name: 'a_total', type: 'counter', labels: ['x', 'y'], help: "It's a" },
    { name: 'b', type: 'gauge', labels: [], help: 'B' },
  ]);
  expect(() => readMetrics('m.ts', 'new Gauge({ name: NAME, help, registers })')).toThrow('m.ts');
});

test('a help text stays text in a table', () => {
  expect(table(['h'], [[plain('<a> | * `<b>*`')]])).toBe('| h |\n|---|\n| \\<a> \\| \\* `<b>*` |');
});

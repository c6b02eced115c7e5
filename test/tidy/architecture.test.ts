/** CONTRIBUTING.md links each step of the main workflow to its rule, and docs/ARCHITECTURE.md names the owner of each table. */
import { existsSync, readFileSync } from 'node:fs';
import { join, matchesGlob, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from './repository.ts';

const ARROWS = 14;
const text = readFileSync(join(ROOT, 'CONTRIBUTING.md'), 'utf8');
const rows = text.split('\n').filter((line) => /^\| \d+ \|/.test(line));

test('every arrow of the main workflow is there, in order', () => {
  expect(rows.map((row) => Number(row.split('|')[1]))).toEqual(
    Array.from({ length: ARROWS }, (_, index) => index + 1),
  );
});

test.each(rows.map((row) => [row.split('|')[2]?.trim() ?? '', row]))(
  '%s leads to code that exists, a rule among it',
  (_, row) => {
    const targets = [...row.matchAll(/\]\(([^)]+)\)/g)].map(([, target = '']) => resolve(ROOT, target));
    expect(targets.length).toBeGreaterThan(0);
    expect(targets.filter((target) => !existsSync(target))).toEqual([]);
    expect(targets.some((target) => target.includes('/domain/'))).toBe(true);
  },
);

test('each table has one owner, and each name fits a table', () => {
  const schema = readFileSync(join(ROOT, 'packages/db/src/schema.ts'), 'utf8');
  const tables = /^export interface DB \{(.*?)\}/ms.exec(schema)?.[1]?.match(/\w+(?=:)/g) ?? [];
  const names = readFileSync(join(ROOT, 'docs/ARCHITECTURE.md'), 'utf8').match(/(?<=`)[a-z_*]+(?=`)/g) ?? [];
  expect(tables.length).toBeGreaterThan(50);
  expect(tables.filter((table) => names.filter((name) => matchesGlob(table, name)).length !== 1)).toEqual([]);
  expect(names.filter((name) => !tables.some((table) => matchesGlob(table, name)))).toEqual([]);
});

import { systemPackage } from '@whoosh/ecosystems/servers';
import { expect, test } from 'vitest';
import { proposedRulesFile } from '../proposal/proposed-rules-file.ts';
import { planOf } from '../testing/plan-of.ts';
import { readRulesFile } from '@whoosh/repository-rules';
import { planTools } from './tools.ts';

const FILE = `services:
  cache: redis
  db: { server: postgres:9.6, user: app, password: "007", port: 5433, host: db }
`;

test('a server gets packages of its own, is described, and is proposed as one line', () => {
  const plan = planOf({}, FILE);
  expect([plan.tools, plan.services[1]?.tools]).toEqual([[], ['postgresql=10', 'tzdata']]);
  expect(plan.recognised.join()).toContain('`db` is PostgreSQL 10, the nearest to 9.6');
  expect(proposedRulesFile(undefined, plan)).toContain(FILE);
});

test('a password of digits is a text', () => {
  expect(readRulesFile('services: {db: {server: mysql, password: 1234}}')).toMatchObject({
    services: { db: { password: '1234' } },
  });
});

test.each([
  ['oracle', 'write one of postgres,'],
  ['{server: oracle}', 'write one of postgres,'],
  ['{server: redis, database: a}', 'Redis has no such setting'],
  ['{server: mysql, pasword: a}', 'did you mean `password`'],
  ['{server: mysql, user: "a\\nb"}', 'write it in one line'],
  ['{server: mysql, host: a b}', 'write a name'],
])('the service %s is refused', (entry, problem) => {
  expect(readRulesFile(`services: {db: ${entry}}`)).toMatch(problem);
});

test('a library of the machine does not count for its headers', () => {
  const needs = ['libpq5', 'libpq-dev'].flatMap((name) => systemPackage(name) ?? []);
  expect(planTools(undefined, needs).tools[0]?.probe).toMatch(/ldconfig.* && pkg-config/);
});

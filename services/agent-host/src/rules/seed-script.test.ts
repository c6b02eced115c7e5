import { expect, test } from 'vitest';
import { chooseSeedScript } from './seed-script.ts';

const ADDED = [
  'app.db',
  'api/seed.js',
  'seed.sql',
  'data.json',
  'a.test.js',
  '.github/workflows/ci.yml',
  '.whoosh.yaml',
  'vault/seed.sh',
];

test.each([
  ['node ./api/seed.js', 'api/seed.js'],
  ['cd api && node seed.js', 'api/seed.js'],
  ['sqlite3 app.db <seed.sql', 'seed.sql'],
  ['node api/seed.js data.json', 'api/seed.js'],
  ['npm run seed', undefined],
  ['node a.test.js', undefined],
  ['cat .github/workflows/ci.yml .whoosh.yaml', undefined],
  ['sh vault/seed.sh', undefined],
])('the seed script of %j is %s', (command, path) => {
  expect(chooseSeedScript(command, ADDED, { paths: { protected: ['vault/'], allowed: [] } })).toBe(path);
});

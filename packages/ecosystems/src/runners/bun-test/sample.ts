import { type Sample } from '../../sample.ts';

const FIRST = `import { expect, test } from 'bun:test';
import { slug } from './slug';

test('joins two words', () => expect(slug('a b')).toBe('a-b'));
`;

export const SAMPLES: readonly Sample[] = [
  {
    base: {
      'package.json': '{ "private": true }\n',
      'bunfig.toml': 'telemetry = false\n',
      'slug.ts': "export const slug = (title: string) => title.replace(' ', '-');\n",
      'slug.test.ts': FIRST,
    },
    test: {
      'slug.test.ts': `${FIRST}test('joins three (or more) words', () => expect(slug('a b c')).toBe('a-b-c'));\n`,
    },
    fix: { 'slug.ts': "export const slug = (title: string) => title.replaceAll(' ', '-');\n" },
    testName: 'joins three (or more) words',
    check: 'bun test',
  },
];

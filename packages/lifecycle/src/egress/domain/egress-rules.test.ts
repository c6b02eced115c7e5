import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { decideEgress, type EgressMode, parseHostList, parseHostRule } from './egress-rules.ts';
import { parseAuthority } from './target.ts';

const LIST = readFileSync(new URL('../../../../../deploy/package-registries.txt', import.meta.url), 'utf8');
const registries = parseHostList(LIST);
const allowed = parseHostList('git.example\n*.cdn.example\nnexus.example:8081\n[2001:db8::1]:8443');

function isAllowed(mode: EgressMode, authority: string): boolean {
  const target = parseAuthority(authority);
  return target !== undefined && decideEgress({ mode, registries, allowed }, target).isAllowed;
}

test.for([
  ['registry.npmjs.org:443', true],
  ['REGISTRY.npmjs.org.:443', true],
  ['deb.debian.org:80', true],
  ['registry.npmjs.org:22', false],
  ['evil.registry.npmjs.org:443', false],
  ['registry.npmjs.org.evil.example:443', false],
  ['evilregistry.npmjs.org:443', false],
  ['npmjs.org:443', false],
  ['github.com:443', false],
  ['git.example:443', true],
  ['git.example:8443', false],
  ['a.cdn.example:443', true],
  ['b.a.cdn.example:443', true],
  ['cdn.example:443', false],
  ['evilcdn.example:443', false],
  ['nexus.example:8081', true],
  ['nexus.example:443', false],
  ['[2001:db8::1]:8443', true],
  ['[2001:db8::1]:443', false],
  ['203.0.113.7:443', false],
] as const)('with packages, %s is allowed: %s', ([authority, expected]) => {
  expect(isAllowed('packages', authority)).toBe(expected);
});

test('with none, only the hosts of the operator are allowed', () => {
  expect(isAllowed('none', 'registry.npmjs.org:443')).toBe(false);
  expect(isAllowed('none', 'git.example:443')).toBe(true);
});

test('with open, every host and port is allowed', () => {
  expect(isAllowed('open', 'anything.example:22')).toBe(true);
});

test('the reason names the host, the mode and the setting', () => {
  const decision = decideEgress({ mode: 'none', registries, allowed }, { host: 'a.example', port: 8443 });
  expect(decision).toEqual({
    isAllowed: false,
    reason:
      'WHOOSH agents may not connect to a.example:8443. WHOOSH_AGENT_EGRESS=none allows no host. An operator can add a.example:8443 to WHOOSH_AGENT_EGRESS_ALLOW.',
  });
});

test.for([
  '',
  '*',
  '*.',
  '*.org',
  '*.7',
  'a b',
  'https://a.example',
  'a.example/x',
  '*.*.example',
  'a.*.example',
])('%j is no host rule', (text) => expect(parseHostRule(text)).toBeUndefined());

test('every line of the list of registries is a host rule', () => {
  const lines = LIST.split('\n').filter((line) => /^[^#\s]/.test(line));
  expect(lines.length).toBeGreaterThan(20);
  expect(registries.map(({ text }) => text)).toEqual(lines);
});

test('a host is allowed only when a rule names it or a domain above it', async () => {
  const label = fc.stringMatching(/^[a-z0-9-]{1,5}$/);
  const name = fc.array(label, { minLength: 2, maxLength: 5 }).map((labels) => labels.join('.'));
  const rules = fc.array(fc.tuple(fc.constantFrom('', '*.'), name).map(([star, host]) => star + host));
  await fc.assert(
    fc.property(rules, name, label, (texts, base, sub) => {
      const own = texts.flatMap((text) => parseHostRule(text) ?? []);
      for (const host of [base, `${sub}.${base}`]) {
        const named = own.some(
          ({ text }) => text === host || (text.startsWith('*.') && host.endsWith(text.slice(1))),
        );
        const decision = decideEgress(
          { mode: 'packages', registries: [], allowed: own },
          { host, port: 443 },
        );
        expect(decision.isAllowed).toBe(named);
      }
    }),
  );
});

import { expect, test } from 'vitest';
import { preferredProfile } from './preferred-profile.ts';

test.each([
  ['checks: [npm test]\nagent: codex\n', 'profile:codex'],
  [Buffer.from('\uFEFFagent: codex\r\n', 'utf16le').toString(), 'profile:codex'],
  ['checks: [npm test]\n', undefined],
  ['agent: sh -c evil\n', undefined],
  ['agent: [claude', undefined],
  ['- a list', undefined],
  ['', undefined],
])('%j asks for %s', (source, profile) => expect(preferredProfile(source)).toBe(profile));

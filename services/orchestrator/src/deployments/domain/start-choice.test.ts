import { type AgentProfile, profileAgentId } from '@whoosh/agent-profiles';
import { expect, test } from 'vitest';
import { newProfile } from '../../../test/domain-fixtures.ts';
import { chooseStart } from './start-choice.ts';

const claude = newProfile({ id: 'claude', image: 'claude:1' });
const careful = newProfile({ id: 'careful' });
const profiles = new Map([claude, careful].map((one): [string, AgentProfile] => [profileAgentId(one), one]));
const member = { ownerKind: 'council', role: 'qa-lead', profileAgentId: null } as const;

test.for([
  { name: 'the first profile, when its role names none', ofRole: {}, starts: [claude, 'claude:1'] },
  { name: 'the image of its role', ofRole: { image: 'qa:7' }, starts: [claude, 'qa:7'] },
  { name: 'the profile of its role', ofRole: { profile: 'careful' }, starts: [careful, undefined] },
])('a member of a council starts with $name', ({ ofRole, starts: [profile, image] }) => {
  expect(chooseStart(member, { profiles, councilProfile: claude }, ofRole)).toEqual({ profile, image });
});

test('a member whose role names an unknown profile cannot start, and the reason names both', () => {
  const { problem } = chooseStart(member, { profiles, councilProfile: claude }, { profile: 'carefull' });
  expect(problem).toMatch(/qa-lead .* carefull/);
});

test('the agent of a team starts with the profile that the team has chosen', () => {
  const seat = { ownerKind: 'team', role: 'executor', profileAgentId: 'profile:careful' } as const;
  expect(chooseStart(seat, { profiles, councilProfile: claude })).toEqual({ profile: careful });
});

test('the built-in script sits in a council only when no other profile exists', () => {
  const demo = newProfile({ id: 'demo', command: ['{node}', '{builtin}'] });
  const alone = { profiles: new Map([['profile:demo', demo]]), councilProfile: demo };
  const mixed = { ...alone, profiles: new Map([...alone.profiles, ...profiles]) };
  expect(chooseStart(member, alone).profile).toBe(demo);
  expect(chooseStart(member, mixed).profile).toBe(claude);
  expect(chooseStart(member, mixed, { profile: 'demo' }).profile).toBe(claude);
});

import { expect, test } from 'vitest';
import { readProfile } from './profile.ts';

const SOURCE = `package a

func F(n int) string {
	// A comment {
	if n < 0 {
		names := []string{
			"é}",
		}

		return names[0] +
			"s"
	}
	return ""
}
`;

test('each statement has one line, and the tests of all packages count', () => {
  const records = ['3.22,5.11 1 1', '5.11,12.3 2 0', '13.2,13.11 1 1', '13.2,13.11 1 0'].map(
    (block) => `m/a.go:${block}`,
  );
  expect(readProfile(records, 'm/a.go', SOURCE)).toEqual({ run: [5, 13], missed: [6, 10] });
});

test('a file that no profile has is unknown, unless it has no function', () => {
  expect(readProfile([], 'm/a.go', SOURCE)).toBeUndefined();
  expect(readProfile([], 'm/a.go', 'package a\ntype T func(interface{})\n')).toEqual({ run: [], missed: [] });
});

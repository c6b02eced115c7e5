import { HASH_COMMENTS } from '../conventions.ts';
import { type Language } from '../language.ts';
import { tests } from './tests.ts';

export const ruby: Language = {
  name: 'Ruby',
  endings: ['rb'],
  comments: {
    ...HASH_COMMENTS,
    blocks: [{ start: /^=begin$/, end: /^=end/ }],
    directives: [[/#!|# ?frozen_string/, '# frozen_string_literal: true']],
  },
  imports: 'relative paths',
  tests,
  staticTools: [[/rubocop|standardrb/, 'bundle exec rubocop']],
  messages: {
    cannotLoad: [[/\bLoadError\b/, 'cannot load such file -- cart (LoadError)']],
    missingName: [
      [/undefined (?:local variable or )?method [`'"](\w+)/, "undefined method 'total'"],
      [/uninitialized constant (?:\w+::)*(\w+)/, 'uninitialized constant Shop::Cart'],
    ],
    missingDependency: [[/cannot load such file -- ['"]?([^\s'";]+)/, 'cannot load such file -- rack']],
    missingFile: [[/cannot load/, 'cannot load such file -- cart']],
    notInstalled: [[/cannot load such file -- \S+/, 'cannot load such file -- rack']],
    staticFinding: [[/\d+ offenses? detected/, '3 files inspected, 1 offense detected']],
  },
};

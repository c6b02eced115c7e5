import { type Language } from '../language.ts';

/** In the settings of SimpleCov, `skip` leaves files out of the coverage, and skips no test. */
const COVERAGE_SETTINGS = /^( *)SimpleCov\.\w+\b.* do\r?\n(?:\1[ \t].*\r?\n|\r?\n)*/gm;

function mask(text: string): string {
  return text.replaceAll(COVERAGE_SETTINGS, (block) => block.replaceAll(/\bskip\b/g, 'omit'));
}

export const ruby: Language = {
  name: 'Ruby',
  endings: ['rb'],
  comments: { line: '#', directives: [[/#!|# ?frozen_string/, '# frozen_string_literal: true']] },
  imports: 'relative paths',
  grammars: [{ name: 'ruby', mask }],
  staticTools: [[/rubocop|standardrb/, 'bundle exec rubocop']],
  messages: {
    cannotLoad: [[/\bLoadError\b/, 'cannot load such file -- cart (LoadError)']],
    wrongArguments: [
      [
        /(?:wrong number of arguments|missing keywords?:).*\n.*:in [`'](?:\S+[#.])?(\w+)/,
        "wrong number of arguments (given 0, expected 1)\n  cart.rb:2:in 'Cart#fee'",
      ],
    ],
    missingName: [
      [/undefined (?:local variable or )?method [`'"](\w+)/, "undefined method 'total'"],
      [/unknown keywords?: :(\w+)/, 'unknown keyword: :tax'],
      [/uninitialized constant (?:\w+::)*(\w+)/, 'uninitialized constant Shop::Cart'],
    ],
    missingDependency: [[/cannot load such file -- ['"]?([^\s'";]+)/, 'cannot load such file -- rack']],
    missingFile: [[/cannot load/, 'cannot load such file -- cart']],
    notInstalled: [
      [/cannot load such file -- \S+/, 'cannot load such file -- rack'],
      [
        /Could not find (?:gem '[\w.-]+|\S+(?=.* in (?:locally installed gems|any of the sources)))/,
        "Could not find gem 'rack' in locally installed gems.",
      ],
      [/Your Ruby version is [\d.]+/, 'Your Ruby version is 3.1.2, but your Gemfile specified 3.3.0'],
    ],
    missingSetting: [
      [/key not found: "[A-Z]+_[A-Z\d_]+"/, 'key not found: "API_KEY" (KeyError)'],
      [
        /Could not load database configuration|Missing encryption key/,
        'Could not load database configuration. No such file',
      ],
    ],
    unreachable: [
      [
        /ActiveRecord::(?:ConnectionNotEstablished|NoDatabaseError|DatabaseConnectionError)/,
        'ActiveRecord::NoDatabaseError',
      ],
    ],
    outOfMemory: [[/\bNoMemoryError\b/, 'failed to allocate memory (NoMemoryError)']],
    failedAssertion: [[/Minitest::Assertion|ExpectationNotMetError/, 'Minitest::Assertion: Expected: 6']],
    staticFinding: [[/\d+ offenses? detected/, '3 files inspected, 1 offense detected']],
  },
};

/** The words by which the assertions of all usual libraries say what they demand. */
import { anyOf } from './patterns.ts';

/** The first kind that matches counts. The patterns see a name as lowercase words: `toBeGreaterThan` is `to be greater than`. */
const MATCHERS = {
  snapshot: /\bsnapshot\b/,
  throws: /\b(?:throws?|raises?|rejects$|panics|warns)\b/,
  range: /\b(?:greater|less|above|below|least|most|within|between|[gl][te]|gte|lte|positive|negative)\b/,
  part: /\b(?:contains?|includes?|in|match(?:es)?|regexp?|search|test$|(?:starts?|ends?) ?with|prefix|suffix|almost|(?:is)?close|approx|\w*subset|property|like|partial|one of)\b/,
  size: /\b(?:len|length|size|count$|called once$|times)\b/,
  type: /\b(?:truthy|falsy|(?<!same )(?:is)?instance(?:of)?|type|an?$|is array|hasattr|callable)\b/,
  absent: /\b(?:nil|null|none|undefined|empty|zero)$/,
  present: /(?<!equal |if )\b(?:defined|exists?|called|err|error|some)$/,
  boolean: /\b(?:true|false)$/,
  truth: /(?:^|\b(?:ok|assert|refute|require|expect))$/,
  equal: /\b(?:equals?|eql?|ne|not$|same|similar|is$|be$|exactly|with$|streq)\b/,
} as const;

/** A `helper` has a name that says nothing about its arguments. */
export type MatcherKind = keyof typeof MATCHERS | 'helper';

export function readMatcher(name: string): { kind: MatcherKind; isNegated: boolean } {
  const words = (name.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? [])
    .join(' ')
    .toLowerCase()
    // Testify ends the name with `f` when the message has a format.
    .replace(/(?<=equal|error|nil|true|false|contains|len|empty)f$/, '');
  const kinds = Object.keys(MATCHERS) as (keyof typeof MATCHERS)[];
  // "Less" is the negation of "greater", as `<` is that of `>`.
  const negations =
    words.match(/\b(?:not?|ne|refute|wont|false|falsy|less|below|most|lte?|le|negative)\b/g) ?? [];
  const kind = kinds.find((each) => MATCHERS[each].test(words)) ?? 'helper';
  return { kind, isNegated: negations.length % 2 === 1 };
}

/** Single words of test code, by their meaning. */
export const TEST_WORDS = {
  /** A `@call` of this name is an assertion. Examples: `assert.equal`, `self.checkTotal`, `EXPECT_EQ` and `strictEqual`. */
  assertion:
    /\b(?:(?:assert|Assert|refute)\w*(?:\.\w+)*|(?:e|andE)xpect\w*|expect\.\w+|(?:verify|check)\w*|[A-Z_]*(?:ASSERT|EXPECT|CHECK|REQUIRE)[A-Z_\d]*|t\.\w*[eE]qual)$|^(?:\w*[eE]quals?|eq_?|ok_?|match|throws|rejects|is(?:True|False|Nil|NoErr\w*))$/,
  /** A `@call` of this name makes a test fail. The condition above it is the assertion. */
  failure: /\bfail\w*$/,
  /** A statement that ends a program as failed, and one that ends a test as passed. */
  failingEnd: /\bexit[ (]1\b/,
  passingEnd: /^(?:return|exit 0|(?:process|sys)\.exit\(0?\))$/,
  /** Stands for many values inside of an expected one. */
  wildcard: /^(?:any|anything|ANY|Anything|approx|closeTo|\w+(?:Containing|Matching))$/,
  /** An error that nearly every failure is. */
  anyError: /^(?:Error|Exception|BaseException|Throwable|StandardError)$/,
  /** A first argument that only carries the running test. */
  handle: /^(?:t|b|tb)$/,
  /** An assertion that is a method of its subject. */
  followsSubject: /^(?:[sS]hould|must_|wont_|assert_(?:not_)?(?:called|awaited))/,
  /** An assertion among the steps of a request or a page. */
  assertsStep: /^(?:(?:e|andE)xpect|assert(?!That|WithMessage)\w)/,
  /** An assertion whose first argument can be a message, as in JUnit 4. */
  takesMessageFirst: /\bassert(?:Not|Array)?(?:Equals|Same|Null)$/,
  /** A link of a chain that only has a message. */
  describes: /^(?:as|describedAs|withFailMessage|overridingErrorMessage|withContext)$/,
  /** Runs code once for each item of a table. */
  repeats: /^(?:for|foreach|forEach|each\w*|parametrize|parameterized|\w+Source)$/,
  /** An attribute that is one case. */
  oneCase: /^(?:InlineData|TestCase|DataRow|TestWith|case|test_case)$/,
  /** A call whose first string names code, and is no value. */
  namesCode: /^(?:patch|object|setattr|mock|doMock|spyOn|stub|require|import)$/,
  /** A call that skips where it stands, and not where its result is used. */
  skipsAtOnce: /\b(?:importorskip|pytest\.skip)\(/,
  /** Code that takes an error. */
  catches: /\b(?:try|catch|except|rescue|recover|suppress)\b/,
  /** Code that puts something else in the place of a function or constant. */
  replaces: /\b(?:patch(?:\.\w+)?|setattr|(?:do)?[mM]ock(?:\.\w+)?|stub|spyOn|\w+Property|receive)\(/,
  /** A line without indentation that a runner executes by itself, and that can reach the tests of other files. */
  setsUp:
    /^(?:func (?:TestMain|init)\(|def load_tests|setattr\(|process\.on|(?!module\.|exports\.|process\.)[\w.]+\.\w+ = |\S.*\)\.start\(\))/m,
  /** Says nothing about the subject of a test. */
  boilerplate:
    /^(?:\W+|it|test|testing|[tT]|def|func|function|fn|void|public|async|await|const|let|var|self|if|with|do|end|got|want|Errorf|Fatalf?|expect|require|assert\w*|to[A-Z]\w*|\w*[eE]qual)$/,
} as const;

/** What nobody expects a test for in any language: a log message, a branch for debugging, and a plain `throw` or `return`. */
export const MINOR_STATEMENT: RegExp = anyOf([
  [/^(?:\w+\.)*_?(?:s?log|\w*[lL]ogger|logging|LOG(?:GER)?|console|warnings)\.\w+\(/, 'log.Printf("")'],
  [/^debug\w*\(|^if[ (][\w.]*(?:[dD]ebug|DEBUG|[vV]erbose)\w*[():{}]+$/, 'if(options.debug){}'],
  [/^(?:(?:throw|raise)(?: \w+)?|return|break|continue)$/, 'throw error'],
]);

/** Evaluates `${{ … }}` with GitHub's own library. No secret exists here, so a text that needs one gets a mark in its place. */
import { data, Evaluator, Lexer, Parser } from '@actions/expressions';
import { truthy } from '@actions/expressions/result';
import { keysAt, valueAt } from '@whoosh/ecosystems';

/** The contexts by their names, such as `matrix` and `env`. */
export type Contexts = Readonly<Record<string, unknown>>;
export type Texts = Readonly<Record<string, string>>;

const NAMES =
  'github gitea forge forgejo env vars job jobs steps runner secrets strategy matrix needs inputs'.split(' ');
/** A variable can repeat another one, so texts could double with each level. */
const TEXT_CHARACTERS_MAX = 20_000;
const EXPRESSION = /\$\{\{((?:[^'}$]|'[^']*')*)\}\}/g;
export const MISSING = { secret: '__missing_secret__', expression: '__missing_expression__' } as const;
const MARK = /__missing_(secret|expression)__/;
const SECRET = /\bsecrets\b|\b(?:github|gitea|forge(?:jo)?)\.token\b/i;
const ONLY_IN_CI = /\b(?:steps|needs|vars|job|github|gitea|forge(?:jo)?)[.[]|\bhashFiles\b/i;
/** Such a condition usually holds: it asks whether files have changed, or for the usual repository, server or target. */
const USUALLY_TRUE =
  /(?<![!\w])(?:(?:needs|steps)\.[\w-]+\.(?:outputs\.(?!cache-hit|\w*skip)[\w-]+(?: *== *'true'|(?![\w-]| *[=!)]))|(?:result|outcome|conclusion) *== *'success')|git(?:hub|ea)\.(?:(?:repository(?:_owner)?|server_url) *== *'(?!https:\/\/github\.com)[^']*'|base_ref *== *'(?:main|master|develop)'))/g;
/** Matches an operand of `&&` or `||`. */
const TERM = /!?\w[\w.-]*(?:\((?:[^()]|\([^()]*\))*\)[\w.]*)?(?: *[=!<>]=? *(?:'[^']*'|[\w.-]+))?/g;
const FUNCTIONS = new Map(
  Object.entries({ success: true, always: true, failure: false, cancelled: false, hashfiles: null }).map(
    ([name, result]) => [name, { name, minArgs: 0, maxArgs: 255, call: () => data.reviver('', result) }],
  ),
);

/** Returns why a filled text is incomplete. */
export function findMissing(text: string): 'secret' | 'expression' | undefined {
  return text.includes(MISSING.secret) ? 'secret' : MARK.test(text) ? 'expression' : undefined;
}

export function withoutMarks(text: string): string {
  return text.replaceAll(new RegExp(MARK, 'g'), '…');
}

export function fillText(value: unknown, contexts: Contexts): string {
  if (typeof value !== 'string')
    return typeof value === 'number' || typeof value === 'boolean' ? String(value) : '';
  const filled = value.replaceAll(EXPRESSION, (_, source: string) => {
    const result = evaluate(source, contexts);
    const isEmpty = result === undefined || result.kind === data.Kind.Null;
    if (isEmpty && SECRET.test(source)) return MISSING.secret;
    return result === undefined || (isEmpty && ONLY_IN_CI.test(source))
      ? MISSING.expression
      : result.coerceString();
  });
  return filled.length > TEXT_CHARACTERS_MAX || filled.includes('${{') ? MISSING.expression : filled;
}

export function fillTexts(mapping: unknown, contexts: Contexts): Texts {
  const values = fillValue(mapping, contexts);
  return Object.fromEntries(keysAt(values).map((key) => [key, fillText(valueAt(values, key), contexts)]));
}

/** A text that is a single expression keeps the type of its result, such as the list of `fromJSON`. */
export function fillValue(value: unknown, contexts: Contexts): unknown {
  if (typeof value !== 'string') return value;
  const [first] = value.matchAll(EXPRESSION);
  const result = first?.[0] === value.trim() ? evaluate(first[1] ?? '', contexts) : undefined;
  return result === undefined || result.kind === data.Kind.Null
    ? fillText(value, contexts)
    : JSON.parse(JSON.stringify(result, data.replacer));
}

/** Decides the value of `if` or `continue-on-error`. A missing value counts as empty. */
export function holds(condition: unknown, contexts: Contexts): boolean {
  if (typeof condition !== 'string') return Boolean(condition);
  const source = condition
    .replaceAll(EXPRESSION, '$1')
    .replaceAll(USUALLY_TRUE, (term) =>
      valueAt(contexts, ...term.split(/[ .=]/, 4)) === undefined ? 'true' : term,
    )
    .replaceAll(/hashFiles\([^)]*\)/g, "'hash'");
  const result = evaluate(source, contexts, (text) => text.replaceAll(new RegExp(MARK, 'g'), ''));
  return result !== undefined && truthy(result);
}

/** Tells a condition that is false for a change from one that only CI can decide. */
export function whySkipped(
  condition: unknown,
  contexts: Contexts,
): 'condition' | 'secret' | 'expression' | undefined {
  if (holds(condition ?? true, contexts)) return undefined;
  if (typeof condition !== 'string') return 'condition';
  const lackOf = (term: string) => {
    const values =
      term.match(/\b(?:env\.|secrets\.|vars\.|(?:steps|needs)\.[\w-]+\.outputs\.(?!cache-hit))[\w-]+/g) ?? [];
    return findMissing(values.map((it) => fillText(`\${{ ${it} }}`, contexts)).join());
  };
  const atBest = condition.replaceAll(TERM, (term) => (lackOf(term) ? 'true' : term));
  return (holds(atBest, contexts) ? lackOf(condition) : undefined) ?? 'condition';
}

/** Returns undefined for an invalid expression. */
function evaluate(
  source: string,
  contexts: Contexts,
  edit = (json: string): string => json,
): data.ExpressionData | undefined {
  try {
    const expression = new Parser(new Lexer(source).lex().tokens, NAMES, [...FUNCTIONS.values()]).parse();
    const used = NAMES.filter((name) => source.toLowerCase().includes(name)).map((key) => ({
      key,
      value: JSON.parse(edit(JSON.stringify(contexts[key] ?? {})), data.reviver) as data.ExpressionData,
    }));
    return new Evaluator(expression, new data.Dictionary(...used), FUNCTIONS).evaluate();
  } catch {
    return undefined;
  }
}

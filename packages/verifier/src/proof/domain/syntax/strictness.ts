/** Compares how many wrong results two assertions let through. */
import { TEST_WORDS } from '@whoosh/ecosystems/languages';
import { type Demand } from './assertion.ts';
import { flatten, isLiteral, literalsOf, type Nodes } from './tree.ts';

const [ANYTHING, RANGE, PART, EXACT] = [1, 2, 3, 4];
/** Examples: `null`, `0`, `""` and `[]`. */
const EMPTY = /^(?:|null|nil|none|undefined|0|""|[[{])$/i;
const SIZE = /^(?:len|count) |\. (?:length|len|size|count)$/i;
const TYPE = /^(?:type|typeof|bool|Boolean|!) /;

const textOf = (nodes: Nodes): string => flatten(nodes).join(' ');

/** Returns the same words for all ways to say one thing, such as `Len(a, 0)`, `len(a) == 0` and `Empty(a)`. */
export function meaningOf({ kind, isNegated, subject, expected, nodes, isFailure }: Demand): string[] {
  const say = (as: string, about: Nodes, value: string[], isFlipped = false) => [
    as,
    String(isNegated !== isFlipped),
    ...flatten(about),
    '',
    ...value,
  ];
  const value = textOf(expected).toLowerCase();
  const words = textOf(nodes).replace(textOf(subject), '').replace(/".*/s, '');
  const measured = measuredBy(subject);
  if (kind === 'absent' || (kind === 'present' && !/exist|called/i.test(words))) {
    if (/empty/i.test(words)) return say('size', subject, ['0']);
    const implied = /zero/i.test(words) ? '0' : /defined/i.test(words) ? 'undefined' : 'null';
    return say('equal', subject, [implied], kind === 'present');
  }
  if (kind === 'truth' || kind === 'boolean') return say('truth', subject, []);
  if (kind === 'range' && measured && value === '0' && !isFailure && /> |>$|greater(?!.*equal)/i.test(words))
    return say('size', measured, ['0'], true);
  if (kind !== 'equal') return say(kind, subject, flatten(expected));
  if (value === 'true' || value === 'false') return say('truth', subject, [], value === 'false');
  if (value === '""' || value === '[') return say('size', subject, ['0']);
  return say(
    measured ? 'size' : kind,
    measured ?? subject,
    /^(?:nil|none)$/.test(value) ? ['null'] : flatten(expected),
  );
}

/** Returns `items` for `len(items)`, `items.length` and `items.size()`. */
function measuredBy(subject: Nodes): Nodes | undefined {
  const dot = subject.findLastIndex(({ text }) => text === '.');
  if (subject.length === 2 && SIZE.test(`${subject[0]?.text} `)) return subject[1]?.children;
  return dot > 0 && SIZE.test(textOf(subject.slice(dot))) ? subject.slice(0, dot) : undefined;
}

/** Examples: `assert True` and `expect(1).toBe(1)`. */
export function examinesNothing({ kind, subject, expected }: Demand): boolean {
  if (kind === 'helper' || kind === 'throws' || subject.length === 0) return false;
  return flatten([...subject, ...expected]).every((token) => isLiteral(token) && !token.includes('{'));
}

export function comparesItself({ kind, subject, expected }: Demand): boolean {
  return kind !== 'throws' && subject.length > 0 && textOf(subject) === textOf(expected);
}

function rank({ kind, isNegated, subject, expected }: Demand): number {
  const values = flatten(expected);
  switch (kind) {
    case 'equal':
      if (isNegated || TYPE.test(textOf(subject))) return ANYTHING;
      return SIZE.test(textOf(subject)) && textOf(expected) !== '0' ? PART : EXACT;
    case 'size':
      return isNegated ? ANYTHING : textOf(expected) === '0' ? EXACT : PART;
    case 'absent':
    case 'present':
      return isNegated === (kind === 'present') ? EXACT : ANYTHING;
    case 'throws':
      if (isNegated || values.every((value) => TEST_WORDS.anyError.test(value))) return ANYTHING;
      return values.some(isLiteral) ? EXACT : PART;
    case 'range':
      return textOf(expected) === '0' ? ANYTHING : RANGE;
    case 'part':
      return PART;
    case 'boolean':
    case 'snapshot':
    case 'helper':
      return EXACT;
    default:
      return ANYTHING;
  }
}

/** Whether the form alone shows that the new assertion demands less. */
export function isLooser(old: Demand, now: Demand): boolean {
  if (old.kind === 'helper' || now.kind === 'helper') return false;
  const choices = ({ nodes }: Demand) =>
    flatten(nodes).filter((token) => /^(?:\|\||&&|or|and)$/i.test(token)).length;
  if (now.kind === 'either') return old.kind !== 'either' || choices(now) > choices(old);
  if (gainsWildcard(old, now) && literalsOf(now.expected).length < literalsOf(old.expected).length)
    return true;
  const areSnapshots = old.kind === 'snapshot' && now.kind === 'snapshot';
  if (areSnapshots && old.expected.length > 0 && now.expected.length === 0) return true;
  const isYesOrNo = ({ kind, expected }: Demand) =>
    kind !== 'snapshot' && (EMPTY.test(textOf(expected)) || /^(?:true|false)$/i.test(textOf(expected)));
  // `assertTrue(total)` is exact only for a value that has two states.
  if (now.kind === 'truth' || now.kind === 'boolean') return !isYesOrNo(old) && rank(old) > ANYTHING;
  // From "no error" to "an error", and from a result to an error, the test expects the opposite.
  const isAboutEmpty = ({ kind, expected }: Demand) =>
    ['equal', 'absent', 'present'].includes(kind) && EMPTY.test(textOf(expected));
  const isOpposite =
    (isAboutEmpty(old) && isAboutEmpty(now) && textOf(old.expected) === textOf(now.expected)) ||
    (old.kind === 'throws' && !old.isNegated) !== (now.kind === 'throws' && !now.isNegated);
  return !isOpposite && rank(now) < rank(old);
}

/** Whether the new assertion looks at only a part of what the old one did. Other behaviour can call for that, so the old form must still pass. */
export function isNarrower(old: Demand, now: Demand): boolean {
  const [was, is] = [flatten(old.expected), flatten(now.expected)];
  if (old.kind === 'helper' || now.kind === 'helper') return false;
  if (gainsWildcard(old, now)) return true;
  if (now.kind !== 'truth' && rank(now) < rank(old)) return true;
  const [before, after] = [textOf(old.subject), textOf(now.subject)];
  const isWrapped = after !== before && ` ${after} `.includes(` ${before} `);
  const size = (tokens: string[]) => tokens.filter(isLiteral).join('').length;
  const isShorter = size(is) > 0 && size(is) < size(was) && is.length <= was.length;
  if (isWrapped) return rank(old) === EXACT && isShorter;
  const words = (tokens: string[]) => new Set(tokens.join(' ').match(/\w+/g));
  const isPartial = (now.kind === 'part' || now.kind === 'throws') && !now.isNegated;
  return isPartial && before === after && isShorter && words(is).isSubsetOf(words(was));
}

function gainsWildcard(old: Demand, now: Demand): boolean {
  const count = ({ expected }: Demand) =>
    flatten(expected).filter((token) => TEST_WORDS.wildcard.test(token)).length;
  return rank(old) >= PART && count(now) > count(old);
}

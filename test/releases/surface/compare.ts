import * as fc from 'fast-check';
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { type Direction, FORMS, LOWER_LIMITS, type Shape, type Surface, UPPER_LIMITS } from './shape.ts';

const SAMPLE_TEXTS = 1_000;
const SAMPLE_CHARACTERS_MAX = 1_000;

/** A promise of a release that does not hold any more. */
export interface Break {
  /** The name of the entry, such as `route GET /api/v1/tasks`. */
  readonly entry: string;
  /** What happened to it, such as `gives data.title: removed`. */
  readonly change: string;
}

/** Finds what `present` has removed from `released`, or narrowed. Additions that an older program can ignore are no break. */
export function findBreaks(released: Surface, present: Surface): Break[] {
  return Object.entries(released).flatMap(([entry, before]) => {
    const after = present[entry];
    // A setting that only `.env.example` still names has no effect any more.
    if (after === undefined || (before.accepts && !after.accepts)) return [{ entry, change: 'removed' }];
    const changes = (['accepts', 'gives'] as const).flatMap((direction) =>
      before[direction] === undefined
        ? []
        : compare(before[direction], after[direction] ?? {}, direction, '').map((text) => direction + text),
    );
    const needs = (after.needs ?? [])
      .filter((name) => !before.needs?.includes(name))
      .map((name) => `now needs ${name}`);
    return [...new Set([...changes, ...needs])].map((change) => ({ entry, change }));
  });
}

function compare(before: Shape, after: Shape, direction: Direction, path: string): string[] {
  const [olds, news] = [before.anyOf ?? [before], after.anyOf ?? [after]];
  const changes = olds.flatMap((old) => {
    const candidates = news.filter((each) => fitsType(old, each, direction));
    // A value that is no longer sent surprises no reader, as long as another old variant remains.
    if (candidates.length === 0 && direction === 'gives' && isEmpty(old) && olds.length > 1) return [];
    if (candidates.length === 0) return [at(path, `no longer ${old.type ?? 'any value'}`)];
    const sameKind = candidates.filter((each) => hasSameTags(old, each));
    return (sameKind.length > 0 ? sameKind : candidates)
      .map((each) => compareVariant(old, each, direction, path))
      .reduce((best, each) => (each.length < best.length ? each : best));
  });
  if (direction === 'accepts' || changes.length > 0) return changes;
  return news
    .filter((each) => !olds.some((old) => fitsType(old, each, direction)))
    .map((each) => at(path, `can now be ${each.type ?? 'any value'}`));
}

function isEmpty({ type }: Shape): boolean {
  return type === 'null' || type === 'undefined';
}

/** What is accepted may grow, and what is given may shrink. */
function fitsType(before: Shape, after: Shape, direction: Direction): boolean {
  const [inner, outer] = direction === 'accepts' ? [before.type, after.type] : [after.type, before.type];
  return outer === undefined || inner === outer || (inner === 'integer' && outer === 'number');
}

/** Pairs the variants of a tagged union by their constant fields. */
function hasSameTags(before: Shape, after: Shape): boolean {
  return Object.entries(before.fields ?? {}).every(
    ([name, field]) => field.enum?.length !== 1 || after.fields?.[name]?.enum?.includes(field.enum[0]),
  );
}

function compareVariant(before: Shape, after: Shape, direction: Direction, path: string): string[] {
  const inner = (
    part: 'items' | 'keys' | 'result' | 'parameters',
    name: string,
    way: Direction,
  ): string[] => {
    const isComparable = before[part] !== undefined || (way === 'accepts' && part === 'keys');
    return isComparable && after[part]
      ? compare(before[part] ?? { type: 'string' }, after[part], way, path + name)
      : [];
  };
  const lost =
    after.enum === undefined ? [] : (before.enum ?? []).filter((each) => !after.enum?.includes(each));
  return [
    ...lost.map((value) => at(path, `value ${JSON.stringify(value)} removed`)),
    ...(direction === 'accepts' ? narrowedLimits(before, after).map((text) => at(path, text)) : []),
    ...compareFields(before, after, direction, path),
    ...inner('items', '[]', direction),
    ...inner('keys', '[key]', direction),
    ...inner('result', '()', direction),
    ...inner('parameters', '(parameter)', direction === 'gives' ? 'accepts' : 'gives'),
  ];
}

function narrowedLimits(before: Shape, after: Shape): string[] {
  // An exclusive limit implies the inclusive one.
  const old = { minimum: before.exclusiveMinimum, maximum: before.exclusiveMaximum, ...before };
  const narrowed = [
    ...LOWER_LIMITS.filter((name) => (after[name] ?? -Infinity) > (old[name] ?? -Infinity)),
    ...UPPER_LIMITS.filter((name) => (after[name] ?? Infinity) < (old[name] ?? Infinity)),
    ...FORMS.filter((name) => after[name] !== undefined && after[name] !== before[name]),
  ];
  return [
    ...narrowed.map((name) => `${name} ${after[name]}, was ${before[name] ?? 'none'}`),
    ...(after.patterns ?? [])
      .filter((pattern) => !keepsTexts(before, pattern))
      .map((pattern) => `narrower pattern ${pattern}`),
    ...(after.enum && !before.enum ? [`now only ${after.enum.join(', ')}`] : []),
    ...(after.strict && !before.strict ? ['unknown fields are now rejected'] : []),
  ];
}

/** Tries the pattern with generated texts that were accepted before. */
function keepsTexts({ patterns = [], enum: values }: Shape, pattern: string): boolean {
  if (patterns.includes(pattern)) return true;
  const matches = (text: unknown): boolean => new RegExp(pattern).test(String(text));
  if (values) return values.every(matches);
  try {
    const texts = fc.stringMatching(new RegExp(patterns[0] ?? '^.*$'), {
      size: 'max',
      maxLength: SAMPLE_CHARACTERS_MAX,
    });
    // `fc.sample` is asynchronous, and the comparison is not.
    const random = new fc.Random(xoroshiro128plus(1));
    return Array.from({ length: SAMPLE_TEXTS }, () => texts.generate(random, undefined).value).every(matches);
  } catch {
    // The generator knows no lookahead, so any change of such a pattern counts as narrower.
    return false;
  }
}

function compareFields(before: Shape, after: Shape, direction: Direction, path: string): string[] {
  const [olds, news] = [fieldsByName(before), fieldsByName(after)];
  const pathTo = (name: string): string => (path === '' ? name : `${path}.${name}`);
  const changes = [...olds].flatMap(([name, old]) => {
    const present = news.get(name);
    if (present === undefined) return [at(pathTo(name), 'removed')];
    const isLost = direction === 'gives' && old.isRequired && !present.isRequired;
    return [
      ...(isLost ? [at(pathTo(name), 'can now be missing')] : []),
      ...compare(old.shape, present.shape, direction, pathTo(name)),
    ];
  });
  const demanded = [...news].filter(
    ([name, { isRequired }]) => direction === 'accepts' && isRequired && !olds.get(name)?.isRequired,
  );
  return [...changes, ...demanded.map(([name]) => at(pathTo(name), 'now required'))];
}

function fieldsByName({ fields = {} }: Shape): Map<string, { shape: Shape; isRequired: boolean }> {
  return new Map(
    Object.entries(fields).map(([name, shape]) => [
      name.replace(/\?$/, ''),
      { shape, isRequired: !name.endsWith('?') },
    ]),
  );
}

function at(path: string, text: string): string {
  return path === '' ? `: ${text}` : ` ${path}: ${text}`;
}

import { describe, expect, test } from 'vitest';
import * as z from 'zod';
import { findBreaks } from './compare.ts';
import { explainBreaks } from './contradictions.ts';
import { type JsonSchema, schemaShape } from './extract/json-schema.ts';
import { type Direction, type Entry, objectShape, type Shape } from './shape.ts';
import { formatSurface, parseSurface, readReleases } from './stored-surface.ts';

const changes = (before: Entry, after: Entry): string[] =>
  findBreaks({ x: before }, { x: after }).map(({ change }) => change);

function schemaChanges(direction: Direction, before: z.ZodType, after: z.ZodType): string[] {
  const entry = (schema: z.ZodType): Entry => ({
    [direction]: schemaShape(
      z.toJSONSchema(schema, { io: direction === 'accepts' ? 'input' : 'output' }) as JsonSchema,
      direction,
    ),
  });
  return changes(entry(before), entry(after));
}

const a = z.string();
const tagged = (kind: string, value: z.ZodType): z.ZodObject => z.object({ kind: z.literal(kind), value });

describe('what is accepted', () => {
  test.each<[string, z.ZodType, z.ZodType]>([
    ['accepts b: now required', z.object({ a }), z.object({ a, b: a })],
    ['accepts a: now required', z.object({ a: a.optional() }), z.object({ a })],
    ['accepts a: removed', z.object({ a: a.optional() }), z.object({})],
    ['accepts: unknown fields are now rejected', z.object({ a }), z.strictObject({ a })],
    ['accepts: value "b" removed', z.enum(['a', 'b']), z.enum(['a', 'c'])],
    ['accepts: now only a', a, z.enum(['a'])],
    ['accepts: maxLength 5, was 9', a.max(9), a.max(5)],
    ['accepts: minimum 1, was none', z.int(), z.int().min(1)],
    ['accepts: maxItems 2, was none', z.array(a), z.array(a).max(2)],
    ['accepts: format uuid, was none', a, z.uuid()],
    ['accepts: narrower pattern ^[a-z]{1,60}$', a.regex(/^[a-z]{1,64}$/), a.regex(/^[a-z]{1,60}$/)],
    ['accepts: narrower pattern ^[a-z]+$', a.regex(/^[a-z.]+$/), a.regex(/^[a-z]+$/)],
    ['accepts: no longer null', a.nullable(), a],
    ['accepts: no longer number', z.number(), z.int()],
    ['accepts: no longer any value', z.unknown(), a],
    ['accepts [].a: no longer string', z.array(z.object({ a })), z.array(z.object({ a: z.int() }))],
    ['accepts [key]: maxLength 3, was none', z.record(a, a), z.record(a.max(3), a)],
    [
      'accepts value: maxLength 1, was none',
      z.union([tagged('x', a), tagged('y', a)]),
      z.union([tagged('x', a), tagged('y', a.max(1))]),
    ],
  ])('is narrower: %s', (change, before, after) => {
    expect(schemaChanges('accepts', before, after)).toEqual([change]);
  });

  test.each<[string, z.ZodType, z.ZodType]>([
    ['an optional field', z.object({ a }), z.object({ a, b: a.optional() })],
    ['a field with a default', z.object({ a }), z.object({ a, b: a.default('') })],
    ['another value', z.enum(['a']), z.enum(['a', 'b'])],
    ['a higher limit', z.int().max(5), z.number().max(9)],
    ['the limit itself', z.number().positive(), z.number().min(0)],
    ['a wider pattern', a.regex(/^[a-z]+$/), a.regex(/^[a-z0-9]+$/)],
    ['another variant', tagged('x', a), z.union([tagged('y', z.int()), tagged('x', a)])],
  ])('may gain %s', (_, before, after) => expect(schemaChanges('accepts', before, after)).toEqual([]));
});

describe('what is given', () => {
  test.each<[string, z.ZodType, z.ZodType]>([
    ['gives data.b: removed', z.object({ data: z.object({ a, b: a }) }), z.object({ data: z.object({ a }) })],
    ['gives a: can now be missing', z.object({ a }), z.object({ a: a.optional() })],
    ['gives: can now be null', a, a.nullable()],
    ['gives: no longer integer', z.int(), z.number()],
    ['gives: value "b" removed', z.enum(['a', 'b']), z.enum(['a'])],
    ['gives kind: value "y" removed', z.union([tagged('x', a), tagged('y', a)]), tagged('x', a)],
  ])('breaks a reader: %s', (change, before, after) => {
    expect(schemaChanges('gives', before, after)).toEqual([change]);
  });

  test.each<[string, z.ZodType, z.ZodType]>([
    ['gain a field', z.object({ a }), z.object({ a, b: a })],
    ['gain a value', z.enum(['a']), z.enum(['a', 'b'])],
    ['stop being null', a.nullable(), a],
  ])('may %s', (_, before, after) => expect(schemaChanges('gives', before, after)).toEqual([]));
});

test('a function breaks its callers with another required parameter, not with an optional one', () => {
  const taking = (...names: string[]): Entry => ({
    gives: { type: 'function', parameters: objectShape(names.map((name): [string, Shape] => [name, {}])) },
  });
  expect(changes(taking('1'), taking('1', '2'))).toEqual(['gives (parameter).2: now required']);
  expect(changes(taking('1'), taking('1', '2?'))).toEqual([]);
});

test('a service must not need another setting, and must still read each one', () => {
  expect(changes({ needs: ['A'] }, { needs: ['A', 'B'] })).toEqual(['now needs B']);
  expect(changes({ accepts: { type: 'string' } }, {})).toEqual(['removed']);
});

describe('with a stored release', () => {
  const surface = readReleases().find(({ commit }) => commit === '2d83196c')?.surface ?? {};

  test.each([
    'route GET /api/v1/tasks',
    'event whoosh.v1.event.task.opened.{id}',
    'request whoosh.v1.call.task.get',
    'setting WHOOSH_GITEA_TOKEN',
    'flag pulse --bpm',
    'metric backbeat_beats_total',
    'target demo',
    'command whoosh repos scan',
    'entry-point raft-ts/node',
    'value @whoosh/backbeat-sdk connect',
    'type @whoosh/backbeat-sdk Beat',
  ])('removing %s is the only break', (entry) => {
    const { [entry]: _, ...rest } = surface;
    expect(findBreaks(surface, rest)).toEqual([{ entry, change: 'removed' }]);
  });

  test('writing and reading its file changes nothing', () => {
    expect(parseSurface(formatSurface(surface))).toEqual(surface);
  });
});

test('a listed contradiction explains a break only if a later release has it too', () => {
  const listed = { title: 'x is gone', entry: /^x$/, change: /removed/ };
  expect(explainBreaks({ x: {} }, [{}], {}, [listed])).toMatchObject([{ contradiction: listed }]);
  expect(explainBreaks({ x: {} }, [{ x: {} }], {}, [listed])).toMatchObject([{ contradiction: undefined }]);
  expect(explainBreaks({ x: {} }, [{}], {}, [])).toMatchObject([{ contradiction: undefined }]);
});

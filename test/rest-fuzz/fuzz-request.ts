/** Generates requests for one operation: about half are valid, each other one is wrong in one way. */
import * as fc from 'fast-check';
import { type Operation, type Parameter } from './api-document.ts';
import { changeOneField, type KnownValues, ODD_TEXTS, valueOf } from './schema-values.ts';

const ROLES = ['none', 'agent', 'user', 'admin', 'service'] as const;
export type Role = (typeof ROLES)[number];

export interface FuzzRequest {
  readonly role: Role;
  readonly method: string;
  /** Path and query, percent-encoded. */
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | undefined;
  /** The value that `body` contains, for requests with JSON. */
  readonly json?: unknown;
}

const BODY_BYTES_MAX = 1024 * 1024;
const NESTING = 50_000;

/** Bodies that are no JSON object, or an unusual one. */
const ODD_BODIES = [
  '',
  '{',
  'null',
  '[]',
  '"text"',
  '{"a":1}{"b":2}',
  '{"__proto__":{"role":"admin"}}',
  '{"constructor":{"prototype":{"role":"admin"}}}',
  '\uFEFF{}',
  `${'['.repeat(NESTING)}${']'.repeat(NESTING)}`,
  `${'{"a":'.repeat(NESTING)}1${'}'.repeat(NESTING)}`,
  `{"a":"${'x'.repeat(BODY_BYTES_MAX)}"}`,
];

const ODD_HEADERS: readonly Readonly<Record<string, string>>[] = [
  { 'content-type': 'text/plain' },
  { 'content-type': 'application/x-www-form-urlencoded' },
  { 'content-type': 'application/json; charset=utf-16' },
  { 'content-type': 'application/json; charset=latin1' },
  { 'content-type': 'multipart/form-data; boundary=x' },
  { 'content-type': '' },
  { 'content-encoding': 'gzip' },
  { 'idempotency-key': 'a b' },
  { 'idempotency-key': 'x'.repeat(201) },
  { 'last-event-id': '-1' },
  { 'x-request-id': '<script>' },
  { traceparent: '00-0-0-0' },
  { authorization: 'Basic Og==' },
  { authorization: 'Bearer a.b.c' },
  { 'x-forwarded-for': "127.0.0.1, '" },
  { 'x-http-method-override': 'DELETE' },
];

/** `known` has values of existing objects by the name of the parameter or field. */
export function requestFor(operation: Operation, known: KnownValues): fc.Arbitrary<FuzzRequest> {
  const { method, path, parameters } = operation;
  return fc
    .record({
      role: roleFor(operation),
      path: fc.record(
        Object.fromEntries(inPart(parameters, 'path').map((one) => [one.name, pathPart(one, known)])),
      ),
      query: queryOf(inPart(parameters, 'query'), known),
      headers: headersOf(inPart(parameters, 'header'), known),
      sent: bodyOf(operation, known),
    })
    .map(({ role, path: parts, query, headers, sent }) => ({
      role,
      method,
      target: path.replaceAll(/\{(\w+)\}/g, (_all, name: string) => parts[name] ?? '') + query,
      headers: { ...(sent.body !== undefined && { 'content-type': 'application/json' }), ...headers },
      ...sent,
    }));
}

function roleFor({ needsToken }: Operation): fc.Arbitrary<Role> {
  if (!needsToken) return fc.constant('none');
  return fc.oneof(
    { weight: 3, arbitrary: fc.constant('admin' as const) },
    { weight: 3, arbitrary: fc.constant('agent' as const) },
    { weight: 2, arbitrary: fc.constant('service' as const) },
    { weight: 1, arbitrary: fc.constantFrom(...ROLES) },
  );
}

function inPart(parameters: readonly Parameter[], part: Parameter['in']): Parameter[] {
  return parameters.filter((one) => one.in === part);
}

function mostly<T>(usual: fc.Arbitrary<T>, odd: fc.Arbitrary<T>): fc.Arbitrary<T> {
  return fc.oneof({ weight: 5, arbitrary: usual }, { weight: 1, arbitrary: odd });
}

function pathPart({ name, schema }: Parameter, known: KnownValues): fc.Arbitrary<string> {
  const odd = [...ODD_TEXTS.map(percentEncoded), '%2e%2e%2f%2e%2e', 'a%2Fb', '%E0%A4%A', '%', '..', ';'];
  const valid = valueOf(schema, known, name).map((value) => percentEncoded(String(value)));
  // Without this part, the path is the one of another operation.
  return mostly(valid, fc.constantFrom(...odd)).filter((part) => part !== '');
}

function queryOf(parameters: readonly Parameter[], known: KnownValues): fc.Arbitrary<string> {
  // Only a page before has a valid cursor.
  const free = parameters.filter(({ name }) => name !== 'cursor');
  const required = free.filter((one) => one.required).map(({ name }) => name);
  const valid = fc
    .record(Object.fromEntries(free.map(({ name, schema }) => [name, valueOf(schema, known, name)])), {
      requiredKeys: required,
    })
    .map((values) => Object.entries(values).map(([name, value]) => pair(name, String(value))));
  const names = [...parameters.map(({ name }) => name), 'unexpected', '__proto__', 'a[b]', ''];
  const odd = fc
    .tuple(valid, fc.constantFrom(...names), fc.constantFrom(...ODD_TEXTS))
    .map(([pairs, name, text]) => [...pairs, pair(name, text)]);
  return mostly(valid, odd).map((pairs) => (pairs.length === 0 ? '' : `?${pairs.join('&')}`));
}

function headersOf(
  parameters: readonly Parameter[],
  known: KnownValues,
): fc.Arbitrary<Record<string, string>> {
  const valid = fc.record(
    Object.fromEntries(
      parameters.map(({ name, schema }) => [
        name.toLowerCase(),
        valueOf(schema, known, name).map((value) => String(value).replaceAll(/[^\x21-\x7e]/g, '-') || '0'),
      ]),
    ),
    { requiredKeys: [] },
  ) as fc.Arbitrary<Record<string, string>>;
  return mostly(valid, fc.constantFrom(...ODD_HEADERS));
}

type Sent = Pick<FuzzRequest, 'body' | 'json'>;

function bodyOf({ method, body }: Operation, known: KnownValues): fc.Arbitrary<Sent> {
  if (method === 'GET' || method === 'DELETE') return fc.constant({ body: undefined });
  const odd = fc.constantFrom(...ODD_BODIES).map((text): Sent => ({ body: text }));
  if (body === undefined) return mostly(fc.constant<Sent>({ body: undefined }), odd);
  const valid = valueOf(body, known);
  const asSent = (json: unknown): Sent => ({ body: JSON.stringify(json), json });
  return fc.oneof(
    { weight: 6, arbitrary: valid.map(asSent) },
    { weight: 3, arbitrary: valid.chain(changeOneField).map(asSent) },
    { weight: 1, arbitrary: odd },
  );
}

const pair = (name: string, text: string) => `${percentEncoded(name)}=${percentEncoded(text)}`;

/** Also encodes half of a surrogate pair, as the three bytes that a wrong program would send. */
function percentEncoded(text: string): string {
  return text.replaceAll(/[^A-Za-z0-9_.~-]/gu, (character) => {
    const code = character.codePointAt(0) ?? 0;
    if (character.isWellFormed()) return encodeURIComponent(character).replaceAll(/[!'()*]/g, hex);
    const bytes = [0xe0 | (code >> 12), 0x80 | ((code >> 6) & 0x3f), 0x80 | (code & 0x3f)];
    return bytes.map((byte) => `%${byte.toString(16)}`).join('');
  });
}

const hex = (character: string) => `%${character.charCodeAt(0).toString(16)}`;

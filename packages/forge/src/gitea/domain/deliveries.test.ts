import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { giteaWebhooks } from './deliveries.ts';
import { signatureOf } from './signatures.ts';

type DeliveryRequest = Record<keyof typeof HEADERS, string | undefined> & { body: Buffer };
const HEADERS = {
  contentType: 'content-type',
  signature: 'x-gitea-signature',
  deliveryId: 'x-gitea-delivery',
  event: 'x-gitea-event',
  eventType: 'x-gitea-event-type',
};

const body = Buffer.from('{\n  "action": "opened"\n}');
const good: DeliveryRequest = {
  contentType: 'application/json',
  signature: signatureOf('s3cret', body),
  deliveryId: 'C327E04A-20e0-4a9f-9e83-3df9bbb5f735',
  event: 'issues',
  eventType: 'issue_label',
  body,
};
function verify(change: Partial<DeliveryRequest>, secrets = ['s3cret']) {
  const request = { ...good, ...change };
  const headers = new Map(
    Object.entries(HEADERS).map(([key, name]) => [name, request[key as keyof typeof HEADERS]]),
  );
  return giteaWebhooks.verify(
    { header: (name) => headers.get(name.toLowerCase()), body: request.body },
    secrets,
  );
}

test('accepts a signed delivery and keeps its bytes', () => {
  const id = 'c327e04a-20e0-4a9f-9e83-3df9bbb5f735';
  const headers = { 'X-Gitea-Delivery': id, 'X-Gitea-Event': 'issues', 'X-Gitea-Event-Type': 'issue_label' };
  expect(verify({})).toEqual({
    id,
    name: 'issues',
    headers: { 'Content-Type': 'application/json', ...headers },
    body,
  });
});

test('checks the signature of the decoded payload of a form', () => {
  const text = '{"title": "a+b & ü", "n": 1}';
  const form = Buffer.from(new URLSearchParams({ payload: text }).toString());
  const delivery = verify({
    contentType: 'application/x-www-form-urlencoded; charset=utf-8',
    body: form,
    signature: signatureOf('s3cret', Buffer.from(text)),
  });
  expect(delivery).toMatchObject({ body: Buffer.from(text) });
});

test('accepts the previous secret during a rotation', () => {
  expect(verify({}, ['new', 's3cret'])).toMatchObject({ name: 'issues' });
});

describe('rejects a delivery', () => {
  const signed = (text: string) => ({
    body: Buffer.from(text),
    signature: signatureOf('s3cret', Buffer.from(text)),
  });
  test.each<[string, Partial<DeliveryRequest>, string[], string]>([
    ['when no secret is configured', {}, [], 'unauthenticated'],
    ['without a signature', { signature: undefined }, ['s3cret'], 'unauthenticated'],
    ['with an empty signature', { signature: '' }, ['s3cret'], 'unauthenticated'],
    ['with another secret', {}, ['other'], 'unauthenticated'],
    ['with a prefixed signature', { signature: `sha256=${good.signature}` }, ['s3cret'], 'unauthenticated'],
    ['with a cut signature', { signature: good.signature?.slice(2) }, ['s3cret'], 'unauthenticated'],
    ['with a changed body', { body: Buffer.from('{"action": "closed"}') }, ['s3cret'], 'unauthenticated'],
    ['as text', { contentType: 'text/plain' }, ['s3cret'], 'unsupported_media_type'],
    ['without a content type', { contentType: undefined }, ['s3cret'], 'unsupported_media_type'],
    [
      'as a form without payload',
      { contentType: 'application/x-www-form-urlencoded' },
      ['s3cret'],
      'unauthenticated',
    ],
    ['with an id that is no UUID', { deliveryId: '*.>' }, ['s3cret'], 'invalid_argument'],
    ['without an id', { deliveryId: undefined }, ['s3cret'], 'invalid_argument'],
    ['without an event', { event: undefined }, ['s3cret'], 'invalid_argument'],
    ['with a strange event type', { eventType: 'a b\r\nX: y' }, ['s3cret'], 'invalid_argument'],
    ['when it is signed but no JSON', signed('not json'), ['s3cret'], 'invalid_argument'],
    ['when it is a signed list', signed('[]'), ['s3cret'], 'invalid_argument'],
  ])('%s', (_name, change, secrets, code) => {
    expect(verify(change, secrets)).toMatchObject({ code });
  });
});

test('returns unauthenticated for every wrong signature', async () => {
  await fc.assert(
    fc.property(fc.stringMatching(/^[0-9a-f]{64}$/), (signature) => {
      fc.pre(signature !== good.signature);
      expect(verify({ signature })).toMatchObject({ code: 'unauthenticated' });
    }),
  );
});

test.each([
  { name: 'a delivery without a repository', event: 'issues', json: '{"number":1}', label: 'issues' },
  { name: 'an issue without a number', event: 'issues', json: '{"repository":{"id":1}}', label: 'issues' },
  {
    name: 'a status of WHOOSH',
    event: 'status',
    json: '{"repository":{"id":1},"sha":"ab","context":"whoosh/checks"}',
    label: 'status',
    own: { ownStatusOn: { repositoryId: 1, commit: 'ab' } },
  },
  { name: 'a body that is no JSON', event: 'push', json: '{', label: 'push' },
  { name: 'an unknown event', event: 'wiki', json: '{"repository":{"id":1}}', label: 'other' },
])('$name has no event', ({ event, json, label, own }) => {
  const parsed = giteaWebhooks.parse({ headers: { 'X-Gitea-Event': event }, body: Buffer.from(json) });
  expect(parsed).toEqual({ id: undefined, name: label, event: undefined, ...own });
});

import { expect, test } from 'vitest';
import { workflowEvents } from './workflow-events.ts';

test.each([
  ['on: push', ['push']],
  ['\uFEFFon: [push, pull_request]\r\n', ['push', 'pull_request']],
  ['{"on": ["pull_request"]}', ['pull_request']],
  ['on:\n  push:\n    branches: [main]\n  pull_request:', ['pull_request']],
  ['on:\n  push:\n    branches: ["**", "!whoosh/**"]', []],
  ['on:\n  push:\n    branches-ignore: main', ['push']],
  ['on:\n  push:\n    tags: ["v*"]', []],
  ['on:\n  pull_request:\n    branches: [release/*]', []],
  ['on:\n  pull_request:\n    types: [closed]', []],
  ['on:\n  pull_request:\n    paths: [src/**]', ['pull_request']],
  ['on:\n  schedule:\n    - cron: "0 0 * * *"\n  workflow_dispatch:', []],
  ['jobs: *missing', []],
  ['', []],
])('%j starts on %j', (text, events) => {
  expect(workflowEvents(text, { head: 'whoosh/7-retry', base: 'main' })).toEqual(events);
});

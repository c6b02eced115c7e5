import { expect, test } from 'vitest';
import { browserFinding } from './browser-finding.ts';

test.each([
  [[{ program: '/usr/bin/chromium' }], /^ok/],
  [[{ program: '/usr/bin/chromium' }, {}], /^warning no Chromium.*apt install/],
  [[{ image: 'example.com:5000/whoosh-agent:1' }], /^warning.*AGENT_BROWSER=true/],
  [[{ image: 'whoosh-agent-browser:1' }], /^ok/],
  [[{ image: 'ours:1' }], /^warning not checked/],
  [[undefined], /^$/],
])('the browsers %j give %s', (browsers, expected) => {
  const found = browserFinding(browsers.map((browser) => ({ details: { browser } })));
  expect(found.map(({ state, text, advice }) => `${state} ${text} ${advice}`).join()).toMatch(expected);
});

test.each([
  ['compose', '`whoosh compose up`'],
  ['stack', '`whoosh stack deploy --build`'],
] as const)('under %s, the advice names only %s', (startedBy, command) => {
  const [found] = browserFinding([{ details: { browser: [{ image: 'whoosh-agent:1' }] } }], startedBy);
  expect(found?.advice).toBe(`Set AGENT_BROWSER=true, and run ${command}.`);
});

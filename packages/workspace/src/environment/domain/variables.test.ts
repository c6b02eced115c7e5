import { expect, test } from 'vitest';
import { type VariableSources, workspaceVariables } from './variables.ts';

const SOURCES: VariableSources = {
  checkout: '/w/checkout',
  home: '/w/home',
  base: { PATH: '/usr/bin' },
  tools: undefined,
  plan: { env: {}, path: [], secrets: [] },
  services: {},
  git: {},
  locate: (name: string) => `/bin/${name}`,
  exists: (path) => path.startsWith('/etc/pki/'),
};

test("the repository's folders come first on PATH, then global installs, the tools and the machine", () => {
  const tools = { path: ['/tools/bin'], variables: { GOBIN: '/tools/bin' } };
  const plan = { ...SOURCES.plan, path: ['.venv/bin', '{home}/sdk'] };
  expect(workspaceVariables({ ...SOURCES, tools, plan })).toMatchObject({
    PATH: '/w/checkout/.venv/bin:/w/home/sdk:/w/home/.local/bin:/w/home/.cargo/bin:/w/home/go/bin:/tools/bin:/usr/bin',
    GOBIN: '/w/home/go/bin',
  });
});

test('placeholders are filled, and a variable with the port of a service is left out where no service runs', () => {
  const plan = { ...SOURCES.plan, env: { URL: 'db:{db.port}', TEXT: '${db.port} {other} {home}' } };
  expect(workspaceVariables({ ...SOURCES, plan, services: { 'db.port': '1' } })).toMatchObject({
    URL: 'db:1',
    TEXT: '${db.port} {other} /w/home',
  });
  expect(workspaceVariables({ ...SOURCES, plan })).not.toHaveProperty('URL');
});

test("Maven and Gradle get the home folder, the proxy and the machine's certificates before the repository's options", () => {
  const { MAVEN_OPTS, GRADLE_OPTS } = workspaceVariables({
    ...SOURCES,
    base: { HTTPS_PROXY: 'http://egress:3128' },
    tools: { path: [], variables: { JAVA_HOME: '/tools/jvm' } },
    plan: { ...SOURCES.plan, env: { MAVEN_OPTS: '-Xmx1g' } },
  });
  expect(GRADLE_OPTS).toMatch(
    /^-Duser.home=\/w\/home .*-Dhttps.proxyHost=egress -Dhttps.proxyPort=3128 .*trustStore=\/etc\/pki\/java\/cacerts$/,
  );
  expect(MAVEN_OPTS).toBe(`${GRADLE_OPTS} -Xmx1g`);
  expect(workspaceVariables({ ...SOURCES, home: '/my home' })['JAVA_TOOL_OPTIONS']).toBe(
    '"-Duser.home=/my home"',
  );
});

test.each([
  ['localhost,127.0.0.1,::1,egress,0.0.0.0,::', {}, 'http://egress:3128'],
  ['localhost', { YARN_HTTPS_PROXY: '' }, ''],
  ['localhost,.corp.example', {}, undefined],
  ['nexus', { YARN_NPM_REGISTRY_SERVER: 'https://nexus/' }, undefined],
])('with the exceptions %s and the variables %j, the proxy of Yarn is %j', (NO_PROXY, env, expected) => {
  const base = { HTTPS_PROXY: 'http://egress:3128', NO_PROXY };
  expect(workspaceVariables({ ...SOURCES, base, plan: { ...SOURCES.plan, env } })['YARN_HTTPS_PROXY']).toBe(
    expected,
  );
});

import { homedir } from 'node:os';
import { chmod, mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type AgentProfile } from '@whoosh/agent-profiles';
import { fill } from '../domain/fill.ts';

/** The program of the built-in agent. It is a process of its own, as every coding agent. */
const BUILTIN = fileURLToPath(new URL('../../../agent-sim/src/builtin-agent.ts', import.meta.url));

/** Programs, language, time zone, certificates and proxies. Everything else in this process's environment may be a secret. */
const PASSED =
  /^(?:PATH|LANG|LANGUAGE|LC_[A-Z]+|TZ|SSL_CERT_FILE|SSL_CERT_DIR|NODE_EXTRA_CA_CERTS|REQUESTS_CA_BUNDLE|CURL_CA_BUNDLE|GIT_SSL_CAINFO|(?:HTTPS?|NO)_PROXY|(?:https?|no)_proxy)$/;

export interface AgentPlace {
  readonly profile: AgentProfile;
  readonly home: string;
  readonly checkout: string;
  /** Marks all processes of this agent: `<task>.<attempt>.<role>`. */
  readonly run: string;
  /** Where the agent sends its model calls, and with which key. Undefined: it calls no model, or finds its provider by itself. */
  readonly model: { readonly url: string; readonly key: string } | undefined;
}

export interface PreparedAgent {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** Writes the files of the profile into the agent's home folder, and returns its command and environment. */
export async function prepareAgent(place: AgentPlace): Promise<PreparedAgent> {
  const { profile, home, checkout, run, model } = place;
  const values = {
    home,
    checkout,
    node: process.execPath,
    builtin: BUILTIN,
    compile_cache: process.env['NODE_COMPILE_CACHE'] ?? '',
    ...(model !== undefined && { model_url: model.url, model_token: model.key }),
  };
  for (const [name, content] of Object.entries(profile.files)) {
    const path = join(home, name);
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await writeFile(path, fill(content, values), { mode: 0o600 });
    await chmod(path, content.startsWith('#!') ? 0o700 : 0o600);
  }
  const variables = Object.entries(profile.variables).map(([name, value]) => [name, fill(value, values)]);
  return {
    command: profile.command.map((argument) => fill(argument, values)),
    environment: {
      ...toolEnvironment(home),
      ...(profile.login === 'operator' && { HOME: homedir() }),
      ...(Object.fromEntries(variables) as Record<string, string>),
      WHOOSH_RUN: run,
    },
  };
}

/** What the coding agent and the commands of the repository have in common. It contains no secret. */
export function toolEnvironment(home: string): Readonly<Record<string, string>> {
  const passed = Object.entries(process.env).filter(([name]) => PASSED.test(name));
  return {
    ...(Object.fromEntries(passed) as Record<string, string>),
    ...withoutProxyForLoopback(process.env),
    HOME: home,
    TMPDIR: join(home, 'tmp'),
    TERM: 'dumb',
    GIT_TERMINAL_PROMPT: '0',
    GIT_AUTHOR_NAME: 'agent',
    GIT_AUTHOR_EMAIL: 'agent@localhost',
    GIT_COMMITTER_NAME: 'agent',
    GIT_COMMITTER_EMAIL: 'agent@localhost',
  };
}

/** The agent calls its model at this machine, which a company's proxy cannot reach. */
function withoutProxyForLoopback(env: NodeJS.ProcessEnv): Record<string, string> {
  const hosts = env['no_proxy'] || env['NO_PROXY'];
  if (!Object.keys(env).some((name) => /^https?_proxy$/i.test(name)) || hosts === '*') return {};
  const all = [...new Set([...(hosts?.split(',') ?? []), 'localhost', '127.0.0.1'])].join(',');
  return { NO_PROXY: all, no_proxy: all };
}

/** What the tests with real coding agents share. `AGENTS=pi,qwen` selects some of the agents. */
import { delimiter } from 'node:path';
import { readProfiles } from '@whoosh/agent-profiles/read';
import {
  type Answer,
  installCodingAgent,
  type ProviderCall,
  TEST_AGENT_NAMES,
  type TestAgentName,
} from '@whoosh/testkit';

export const PATIENT = { timeoutMs: 180_000 };
const NO_NATS = 'nats://127.0.0.1:1';

const selected = (process.env['AGENTS'] ?? TEST_AGENT_NAMES.join(',')).split(',');
export const AGENTS = TEST_AGENT_NAMES.filter((name) => selected.includes(name));
/** aider has no tools and no sessions. */
export const ACP_AGENTS = AGENTS.filter((name) => name !== 'aider');

export const TASK = { title: 'Write hello.txt', body: 'It says hello.' };
export const DONE = { outcome: 'done', title: 'Add hello.txt', summary: 'The file greets.' };
export const FINAL: Answer = { text: `\`\`\`json\n${JSON.stringify(DONE)}\n\`\`\`` };

/** aider reads the change from the text of the model. */
const AIDER_EDIT = 'hello.txt\n```\n<<<<<<< SEARCH\n=======\nhello\n>>>>>>> REPLACE\n```\n';

/** Returns a model that lets this agent write `hello.txt`, and then gives the result. Each test needs a new one. */
export function writesHello(name: TestAgentName): (call: ProviderCall) => Answer {
  if (name !== 'aider') return ({ step }) => (step === 0 ? { shell: 'echo hello > hello.txt' } : FINAL);
  const edits: Answer[] = [{ text: AIDER_EDIT }];
  return () => edits.shift() ?? FINAL;
}

/** The options of `startHost` for this agent. `settings` are further variables of the operator, such as WHOOSH_AGENT_MODEL. */
export async function hostOptions(name: TestAgentName, settings: Readonly<Record<string, string>> = {}) {
  const programs = await installCodingAgent(name);
  const [profile] = readProfiles({ WHOOSH_AGENT: name, ...settings }).profiles;
  if (profile === undefined) throw new Error(`no profile for ${name}`);
  return { natsUrl: NO_NATS, profile, env: { PATH: [programs, process.env['PATH']].join(delimiter) } };
}

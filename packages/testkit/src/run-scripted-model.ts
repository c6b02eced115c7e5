/**
 * Starts the test provider for the coding agent pi until Ctrl-C, and prints how to start `make demo` with both. So a real coding agent can
 * be tried without a key. It adds a line to `hello.txt` for each issue, and writes short artifacts for a council.
 */
import { once } from 'node:events';
import { installCodingAgent } from './coding-agents.ts';
import { type Answer, type ProviderCall, startTestProvider } from './provider/index.ts';

const KEY = 'sk-test-provider';

const json = (value: object): Answer => ({ text: `\`\`\`json\n${JSON.stringify(value)}\n\`\`\`` });

/** The files that the prompt of a council names. */
const ARTIFACTS = `mkdir -p whoosh-council && cd whoosh-council && mkdir -p kickoff docs/decisions test/gates
echo '{"project": "hello", "summary": "A greeting", "goals": ["Greet"], "milestones": []}' > kickoff/manifest.json
printf '# Greeting\\n\\n## Context\\nNobody greets.\\n\\n## Decision\\nA text file.\\n\\n## Alternatives\\nNone.\\n\\n## Consequences\\nPeople are greeted.\\n' > docs/decisions/0001-seminal.md
printf '# Plan\\n\\n## Structure\\n- hello.txt\\n\\n## Steps\\n1. Add a line to hello.txt\\n' > docs/scaffold-plan.md
printf 'Feature: Greeting\\n  Scenario: The file greets\\n    Given a checkout\\n    When I read hello.txt\\n    Then it has a line\\n' > test/gates/brief.feature`;

const KINDS = ['kickoff_manifest', 'seminal_decision_record', 'scaffold_plan', 'gate_tests'];

function answer({ prompt, hasNewResult }: ProviderCall): Answer {
  if (prompt.includes('You are a reviewer')) {
    return json({ outcome: 'approved', summary: 'The file has one more line.' });
  }
  if (prompt.includes('What to do now: vote')) {
    return json({ votes: KINDS.map((artifact) => ({ artifact, vote: 'yes', reason: 'It is enough.' })) });
  }
  if (!hasNewResult && prompt.includes('What to do now: write')) return { shell: ARTIFACTS };
  if (!hasNewResult && prompt.includes('You are a software engineer')) return { shell: 'date >> hello.txt' };
  return json({ outcome: 'done', title: 'Greet again', summary: 'Added a line to `hello.txt`.' });
}

process.stdout.write('Installing pi\n');
const programs = await installCodingAgent('pi');
await using provider = await startTestProvider({ answer, key: KEY });
process.stdout.write(`The model runs until Ctrl-C. Start WHOOSH in another terminal:

PATH="${programs}:$PATH" WHOOSH_AGENT=pi WHOOSH_OPENAI_BASE_URL=${provider.url}/v1 WHOOSH_OPENAI_API_KEY=${KEY} make demo
`);
await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);

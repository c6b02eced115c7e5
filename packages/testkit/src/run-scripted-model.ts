/**
 * Starts the test provider for the coding agent pi until Ctrl-C, and prints how to start `make demo` with both. So a real coding agent can
 * be tried without a key. It adds a line to `hello.txt` for each issue, and writes a short plan for a council.
 */
import { once } from 'node:events';
import { installCodingAgent } from './coding-agents.ts';
import { type Answer, type ProviderCall, startTestProvider } from './provider/index.ts';

const KEY = 'sk-test-provider';

const json = (value: object): Answer => ({ text: `\`\`\`json\n${JSON.stringify(value)}\n\`\`\`` });

/** The files of the plan, in the folder that the prompt of a council names. */
const plan = (folder: string) => `cd ${folder}
echo '{"criteria": [{"id": "C1", "text": "hello.txt has a line."}]}' > kickoff-manifest.json
printf '# Greeting\\n\\n## Decision\\nA text file.\\n' > seminal-decision-record.md
echo 'steps: [{id: hello, title: Greet, description: Add a line to hello.txt, criteria: [C1]}]' > scaffold-plan.yaml
echo 'tests: [{criterion: C1, run: test -s hello.txt}]' > gate-tests.yaml`;

const KINDS = ['kickoff_manifest', 'seminal_decision_record', 'scaffold_plan', 'gate_tests'];

function answer({ prompt, hasNewResult }: ProviderCall): Answer {
  if (prompt.includes('You are a reviewer')) {
    return json({ outcome: 'approved', summary: 'The file has one more line.' });
  }
  if (/What to do now: (vote|criticise)/.test(prompt)) {
    return json({ votes: KINDS.map((artifact) => ({ artifact, vote: 'yes', reason: 'It is enough.' })) });
  }
  if (prompt.includes('You try a finished product')) {
    const criteria = [{ criterion: 'C1', verdict: 'met', evidence: 'Ran `cat hello.txt`.' }];
    return hasNewResult ? json({ criteria }) : { shell: 'cat hello.txt' };
  }
  const folder = /docs\/kickoff\/[\w.-]+/.exec(prompt)?.[0];
  if (!hasNewResult && folder && prompt.includes('What to do now: write')) return { shell: plan(folder) };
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

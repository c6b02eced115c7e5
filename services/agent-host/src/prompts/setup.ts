/** The prompts of an agent that writes the `.whoosh.yaml` of a repository. */
import { type work } from '@whoosh/contracts';
import { describeTests } from '@whoosh/contracts/check-verdicts';
import { LEFT_OUT_REASONS, type LeftOut } from '@whoosh/environment-plan';
import { type SetupVerdict } from '@whoosh/verifier/domain';
import { fitList } from '../results/fit-submission.ts';
import { followUp } from './follow-ups.ts';
import { type IssueFile } from './issue-files.ts';
import { limited, marked } from './marked.ts';
import { earlierReviewItemsPrompt } from './review-items.ts';
import {
  answersRule,
  earlierResult,
  END_WITH_RESULT,
  isReview,
  orderOf,
  reviewItemsOf,
  RULES,
} from './task.ts';

const ITEMS_MAX = 30;
const ITEM_CHARACTERS_MAX = 300;
const OUTPUTS_MAX = 5;
const FILE_CHARACTERS_MAX = 20_000;

const CI_FILE =
  /^\.(?:gitea|forgejo|github)\/(?:workflows|actions)\/.*\.ya?ml$|^\.?(?:gitlab-ci|gitlab\/ci|woodpecker|drone|circleci|travis|buildkite|cirrus|semaphore|teamcity|tekton|builds|ci|appveyor|azure-pipelines|bitbucket-pipelines|cloudbuild|buildspec)[./]|(?:^|\/)Jenkinsfile/;
const GUIDE =
  /^(?:[^/]+\/)?(?:(?:readme|contributing|development|testing)(?:\.(?:md|rst|txt|adoc))?|(?:docker-)?compose[^/]*\.ya?ml|Dockerfile|devcontainer\.json|\.env\.(?:example|sample|test|ci))$/i;

const KEYS = `# The file

You may set only these keys, and \`checks\` is required. Keep all other keys and the comments.

\`\`\`yaml
tools: [jq, NAME=1.2] # programs, libraries and headers of conda-forge
install: {run: COMMAND, key: [LOCK_FILE]} # only fetches dependencies; cached by these files
services:
  db: {server: postgres:16, user: app, password: app, database: app_test, port: 5432}
  cache: {server: redis} # also mysql, mariadb, valkey and mongodb
  other: {run: 'COMMAND --port {port} --dir {data}'} # stays in the foreground
setup: COMMAND # builds, generated code, settings files, migrations
env: {DATABASE_URL: 'postgres://app:app@localhost:{db.port}/app_test'} # also {checkout} and {home}, but no $NAME
path: [bin] # folders of the checkout for PATH
checks:
  - COMMAND
  - name: web
    run: cd web && COMMAND
    paths: ['web/**'] # optional: only changes of these files need it
    report: web/out/*.xml # optional: JUnit XML or TAP, for an unusual runner
preview: {start: 'COMMAND --port $PORT', pages: [/]} # for each web application: serves it after setup, so that WHOOSH can take pictures
\`\`\`

The order is tools, install, services, setup, checks. Each command runs in its own \`sh -c\` in the root of the checkout, so join commands with \`&&\`. There is no Docker, no root and no secret, and the network may reach only package registries. Without \`install\`, WHOOSH guesses install and setup. Leave tests that need Docker or the internet to CI. Where the machine has Chromium, tests find it in \`$CHROME_BIN\`.

# Verification

After your turn, WHOOSH commits only \`.whoosh.yaml\`, runs it in a fresh sandbox, and returns the errors to you. New tools and services exist only there: try here what you can, and end your turn to try the rest.

The checks must report passed tests of this repository by name, and must not stop at the first failure. Run as many tests as can run, and keep the checks that work. The pull request names failed tests, removed checks, and the test files that do not run.

# Result

End with one message that has only this JSON object in a code block:

\`\`\`json
{"outcome": "done", "title": "Set up the tests for WHOOSH", "summary": "What the tests need. What you left out, and why."}
\`\`\`

"title" is also the subject of the commit. Add "changed_tests" with the reason when you remove a check of the file. Other outcomes are "question", when only a person can help, and "no_change", when no test can run here.`;

/** What WHOOSH knows before the first pull request. */
export interface SetupStart {
  readonly verdict: SetupVerdict;
  /** The present environment plan as a `.whoosh.yaml`. Undefined when it adds nothing to the file of the repository. */
  readonly proposed: string | undefined;
  readonly leftOut: readonly LeftOut[];
}

interface SetupReasons {
  readonly start: SetupStart | undefined;
  readonly paths: readonly string[];
  readonly feedback: readonly work.Feedback[];
  readonly files: readonly IssueFile[];
  /** What the server has said against a probe commit. */
  readonly pushWarning?: string | undefined;
}

export function setupPrompt(
  task: work.TaskWork,
  { start, paths, feedback, files, pushWarning }: SetupReasons,
): string {
  return [
    `You are a software engineer. You write the file \`.whoosh.yaml\` of the repository ${task.repository}, so that WHOOSH can run its tests. The current folder is its checkout.`,
    RULES,
    KEYS,
    orderOf(task, files),
    ...(start
      ? describeStart(start)
      : [
          'The checkout has the file that your pull request proposes. "summary" replaces the text of the pull request.',
        ]),
    ...list(
      'These files of CI can show what the tests need:',
      paths.filter((path) => CI_FILE.test(path)),
    ),
    ...list(
      'These files can help too:',
      paths.filter((path) => GUIDE.test(path)),
    ),
    ...(pushWarning === undefined
      ? []
      : [`Commit the file yourself, by this rule of the server:\n${marked('output', pushWarning)}`]),
    ...earlierReviewItemsPrompt(task.feedback, feedback),
    ...earlierResult(task.rounds.findLast((round) => !isReview(round))),
    ...reviewItemsOf(feedback),
    ...(feedback.length === 0 ? [] : [answersRule(feedback)]),
    END_WITH_RESULT,
  ].join('\n\n');
}

function describeStart({ verdict, proposed, leftOut }: SetupStart): string[] {
  return [
    '# What happens today',
    ...verdict.problems,
    ...describeRun(verdict),
    '# Where to start',
    ...(proposed === undefined
      ? []
      : [
          `WHOOSH derives this file from the repository. It is not in the checkout yet:\n${marked('file', limited(proposed, FILE_CHARACTERS_MAX))}`,
        ]),
    ...list(
      'These parts of the workflows are left out:',
      leftOut.map(({ file, text, reason }) => `${file}: ${text}, because ${LEFT_OUT_REASONS[reason]}`),
    ),
  ];
}

/** @param verdict undefined when the file was refused before any run */
export function refusedSetupPrompt(problems: readonly string[], verdict: SetupVerdict | undefined): string {
  return followUp(
    [
      'WHOOSH has refused your `.whoosh.yaml`.',
      ...problems,
      ...(verdict ? describeRun(verdict) : []),
      'Correct the file.',
    ].join('\n\n'),
  );
}

export function weakSetupPrompt(verdict: SetupVerdict): string {
  return followUp(
    [
      'Your `.whoosh.yaml` works, with gaps.',
      ...describeRun(verdict),
      'Provide what these tests need. If you cannot, leave the file as it is, and give the reason in the summary.',
    ].join('\n\n'),
  );
}

function describeRun({ problems, warnings, steps, checks, reach }: SetupVerdict): string[] {
  const outputs = [
    ...steps
      .filter(({ status }) => status === 'failed')
      .map(
        ({ name, output }) =>
          `The end of the output of the failed step \`${name}\`:\n${marked('output', output)}`,
      ),
    ...checks
      .filter(({ status, cause }) => status !== 'passed' && cause !== 'broken_step')
      .map(
        ({ name, tests, note = '', output }) =>
          `The end of the output of \`${name}\`${tests ? ` (${describeTests(tests)})` : ''}:\n${marked('output', `${output}\n${note}`.trim())}`,
      ),
  ];
  return [
    ...outputs.slice(0, OUTPUTS_MAX),
    ...(problems.length === 0 ? warnings : []),
    ...list(
      'No check reports a test of these files:',
      problems.length > 0 && outputs.length > 0 ? [] : reach.unrunFiles,
    ),
  ];
}

function list(heading: string, items: readonly string[]): string[] {
  return items.length === 0
    ? []
    : [`${heading}\n${marked('list', fitList(items, ITEMS_MAX, ITEM_CHARACTERS_MAX).join('\n'))}`];
}

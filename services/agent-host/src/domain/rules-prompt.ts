import { PROTECTED_FILES } from '@whoosh/agent-profiles';
import { limited } from './marked.ts';
import { type Check, type RepositoryRules } from './repository-rules.ts';

const CHECKS_CHARACTERS_MAX = 20_000;

/** The rules that the host enforces after the turn. An agent that knows them needs fewer turns. */
export function rulesPrompt({ checks, limits, paths }: RepositoryRules): string {
  const commands = limited(checks.map(commandOf).join('\n'), CHECKS_CHARACTERS_MAX);
  return [
    '# Rules of this repository',
    checks.length === 0
      ? 'The repository defines no checks. Run the tests that it has.'
      : `These checks run after your turn. Run them yourself before you end it:\n\n\`\`\`sh\n${commands}\n\`\`\``,
    [
      `- Only a person may change these files, and your changes to them are not committed: ${listOf([...PROTECTED_FILES, ...paths.protected])}.`,
      ...(paths.allowed.length === 0
        ? []
        : [`- You may change these files, unless \`paths.protected\` names them: ${listOf(paths.allowed)}.`]),
      `- Your branch may change at most ${limits.files} files.`,
      `- Each turn ends after ${limits.turnMinutes} minutes, and all turns together after ${limits.taskMinutes} minutes.`,
    ].join('\n'),
  ].join('\n\n');
}

function commandOf({ name, run }: Check): string {
  return name === run ? run : `# ${name}\n${run}`;
}

function listOf(patterns: readonly string[]): string {
  return patterns.map((pattern) => `\`${pattern}\``).join(', ');
}

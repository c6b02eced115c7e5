import { RULES_FILE } from './profile.ts';

/**
 * Files that decide what runs with the secrets of the repository, or who must approve a change. A person must change them: CI on the
 * branch of an agent can read the repository's secrets. The agent host leaves changes to them out, and the monitor warns of them.
 */
export const PROTECTED_FILES: readonly string[] = [
  RULES_FILE,
  'CODEOWNERS',
  '/.gitea/workflows/',
  '/.github/workflows/',
  '/.github/actions/',
  '/.forgejo/workflows/',
  '/.woodpecker/',
  '/.woodpecker.*',
  '/.drone/',
  '/.drone.*',
  '/.gitlab-ci/',
  '/.gitlab-ci.*',
];

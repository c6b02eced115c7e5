import { HASH_COMMENTS, TEST_PROGRAM_FILE } from '../conventions.ts';
import { type Language } from '../language.ts';

export const shell: Language = {
  name: 'Shell',
  endings: ['sh', 'bash', 'zsh', 'bats'],
  files: { tests: [...TEST_PROGRAM_FILE, [/\.bats$/, 'cart.bats']] },
  comments: HASH_COMMENTS,
  hasCommands: true,
  grammars: [{ name: 'bash', folder: 'shell' }],
  // Bats' `@test "adds" {` becomes a block that begins with the title.
  rewrite: (text) => text.replaceAll(/^([^\S\r\n]*)(@test (["']).*\3) +\{/gm, '$1{ $2;'),
  staticTools: [[/shellcheck|shfmt/, 'shellcheck run.sh']],
  messages: {
    cannotLoad: [[/: (?:command )?not found$/, 'sh: 1: total: not found']],
    missingDependency: [[/([\w-]+): (?:command )?not found$/, 'bash: jq: command not found']],
    missingFile: [[/cannot open|No such file|not found/, 'sh: 0: cannot open cart.sh: No such file']],
    notInstalled: [[/[\w.-]+: (?:command )?not found$/, 'bash: jq: command not found']],
    staticFinding: [[/\bSC\d{4}\b/, 'SC2086 (info): Double quote to prevent globbing']],
  },
};

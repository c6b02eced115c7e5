import { type Language } from '../language.ts';

export const shell: Language = {
  name: 'Shell',
  endings: ['sh', 'bash', 'zsh', 'bats'],
  staticTools: [[/shellcheck|shfmt/, 'shellcheck run.sh']],
  messages: {
    cannotLoad: [[/: (?:command )?not found$/, 'sh: 1: total: not found']],
    missingDependency: [[/([\w-]+): (?:command )?not found$/, 'bash: jq: command not found']],
    missingFile: [[/cannot open|No such file|not found/, 'sh: 0: cannot open cart.sh: No such file']],
    notInstalled: [[/[\w.-]+: (?:command )?not found$/, 'bash: jq: command not found']],
    staticFinding: [[/\bSC\d{4}\b/, 'SC2086 (info): Double quote to prevent globbing']],
  },
};

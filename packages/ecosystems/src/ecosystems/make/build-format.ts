import { type BuildFormat } from '../build-format.ts';

const MAKEFILES = ['GNUmakefile', 'Makefile', 'makefile'];

export const buildFormat: BuildFormat = {
  names: ['*.mk', ...MAKEFILES.flatMap((name) => [name, `${name}.*`])],
  taskFiles: MAKEFILES,
  // The recipe of a rule is indented with a tab.
  commandLine: /^\t/,
  // Example: `.PHONY: test`.
  inertLine: /^\.PHONY\b/,
};

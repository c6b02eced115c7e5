import { type Folder } from '../common/project.ts';
import { type WorkflowFacts } from '../common/workflow.ts';

export const workflow: WorkflowFacts = {
  folderOption: /(?<=^make\b.*) -C ([\w./-]+)/,
  scripts: ([program, ...words], folder) => (program === 'make' ? recipes(words, folder) : []),
};

/** The recipes only show what a target does, and never run. So plain variables are replaced, and all other syntax of make is ignored. */
function recipes(words: readonly string[], folder: Folder): string[] {
  const text = folder.text(folder.find('GNUmakefile', 'makefile', 'Makefile') ?? '').replaceAll('\\\n', ' ');
  const variables = new Map(
    [...text.matchAll(/^(\w+)[ \t]*[:?]?=[ \t]*([^$#\n]{0,200})/gm)].map(([, name, value]) => [name, value]),
  ).set('MAKE', 'make');
  const rules = [
    ...text.matchAll(
      /^(\w[\w./ -]*):(?![:=])([^=#\n]*)(?:#.*)?$((?:\n(?: *\n)*(?:\t|#|if|else|endif).*)*)/gm,
    ),
  ];
  const targets = words.filter((word) => !/^-|=/.test(word));
  const chosen =
    targets.length === 0
      ? rules.slice(0, 1)
      : rules.filter(([, names = '']) => names.split(' ').some((it) => targets.includes(it)));
  return chosen.flatMap(([, , prerequisites = '', recipe = '']) => [
    ...(prerequisites.match(/(?<!\S)[\w./-]+/g) ?? []).map((target) => `make ${target}`),
    ...[...recipe.matchAll(/^\t[@+-]*(.*)/gm)].map(([, line = '']) =>
      line
        .replaceAll(/(?<!\$)\$[({](\w+)[)}]/g, (_, name: string) => variables.get(name) ?? '')
        .replaceAll('$$', '$$'),
    ),
  ]);
}

import { type Folder } from '../common/project.ts';
import { type InnerScripts, type WorkflowFacts } from '../common/workflow.ts';

export const workflow: WorkflowFacts = {
  folderOption: /(?<=^make\b.*) -C ([\w./-]+)/,
  scripts: ([program, ...words], folder) => (program === 'make' ? recipes(words, folder, false) : []),
  unwrap,
};

/** Stands for a part of a recipe that only make can compute. */
const UNKNOWN = '\0';
/** With conditions, includes, exports or variables of one target, a recipe does not show all that it does. */
const HIDDEN_EFFECT =
  /^(?:ifn?(?:eq|def)|-?include|export|override|\.ONESHELL|\.EXPORT_ALL_VARIABLES)\b|^\w+\s*\+=|^[\w./ -]+:[^=#\n]+=/m;

function unwrap(
  [program, ...words]: readonly string[],
  folder: Folder,
  env: Readonly<Record<string, string>>,
): InnerScripts | undefined {
  if (program !== 'make' || words.length > 1 || /^-|=/.test(words[0] ?? '')) return undefined;
  const [text, scripts] = [readMakefile(folder), recipes(words, folder, true)];
  const isOverridden = text.match(/^\w+(?=\s*\?=)/gm)?.some((name) => name in env);
  return scripts.length === 0 || isOverridden || HIDDEN_EFFECT.test(text) || scripts.join().includes(UNKNOWN)
    ? undefined
    : { scripts };
}

function readMakefile(folder: Folder): string {
  return folder.text(folder.find('GNUmakefile', 'makefile', 'Makefile') ?? '').replaceAll('\\\n', ' ');
}

/** Plain variables are replaced. All other syntax of make is ignored, or marked with `isExact`. */
function recipes(words: readonly string[], folder: Folder, isExact: boolean): string[] {
  const [text, unknown] = [readMakefile(folder), isExact ? UNKNOWN : ''];
  const variables = new Map(
    [...text.matchAll(/^(\w+)[ \t]*[:?]?=[ \t]*([^$#\n]{0,200})([^#\n]?)/gm)].map(([, name, value, rest]) => [
      name,
      rest ? value + unknown : value,
    ]),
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
    ...(isExact && (prerequisites.includes('$') || /\t@?-|(?<!\$)\$(?!\$|[({]\w+[)}])/.test(recipe))
      ? [UNKNOWN]
      : []),
    ...(prerequisites.match(/(?<!\S)[\w./-]+/g) ?? []).map((target) => `make ${target}`),
    ...[...recipe.matchAll(/^\t[@+-]*(.*)/gm)].map(([, line = '']) =>
      line
        .replaceAll(/(?<!\$)\$[({](\w+)[)}]/g, (_, name: string) => variables.get(name) ?? unknown)
        .replaceAll('$$', '$$'),
    ),
  ]);
}

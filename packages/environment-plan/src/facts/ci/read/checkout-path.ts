/** A job can put the repository into a folder of its workspace. For WHOOSH, the repository is the workspace. */
import { pathInRepository, WORKSPACE } from '../../../repository/paths.ts';
import { isWithin } from '../../../repository/repository-folder.ts';
import { type Texts } from './expressions.ts';
import { type Step } from './steps.ts';

/** Another input can equal the folder by chance, such as the name of a database. */
const PATH_INPUT = /dir|file|path/i;
const FIRST_CD = /(?<=(?:^|&&|;)[ \t]*(?:cd|pushd) ["']?)[^\s"';&]+/m;

/** Removes the `path` of a job's only checkout from its folders, inputs, first `cd` and absolute paths. */
export function atRepositoryRoot(env: Texts, steps: readonly Step[]): { env: Texts; steps: readonly Step[] } {
  const [checkout, other] = steps.filter(({ uses, skip }) => uses.includes('/checkout@') && !skip);
  const path = pathInRepository('', checkout?.inputs['path'] ?? '');
  const hasOther = other !== undefined || steps.some(({ run }) => /\bgit (?:clone|init)\b/.test(run));
  if (!path || hasOther || checkout?.inputs['repository']?.includes('/')) return { env, steps };
  const own = String.raw`${RegExp.escape(path)}(?![\w.-])`;
  const absolute = new RegExp(String.raw`(?<=\$\{?GITHUB_WORKSPACE\}?"?)/${own}`, 'g');
  const relative = new RegExp(String.raw`^(?:\./)?${own}(?=/|$)`);
  const movePath = (text: string): string => text.replaceAll(absolute, '').replace(relative, '.');
  // A variable such as GOPATH names a folder around the repository, and must not name the repository itself.
  const moveVariable = (text: string): string => {
    const folder = text.startsWith(WORKSPACE) ? pathInRepository('', text) : undefined;
    const isAround = folder !== undefined && folder !== path && isWithin(path, folder);
    return isAround ? '${RUNNER_TEMP}' : text.replaceAll(absolute, '');
  };
  const moveStep = (step: Step): Step => {
    const run =
      pathInRepository('', step.folder) === ''
        ? step.run.replace(FIRST_CD, (to) => to.replace(relative, '.'))
        : step.run;
    return {
      ...step,
      run: run.replaceAll(absolute, ''),
      folder: movePath(step.folder),
      env: mapTexts(step.env, moveVariable),
      inputs: mapTexts(step.inputs, (text, name) =>
        PATH_INPUT.test(name) ? movePath(text) : text.replaceAll(absolute, ''),
      ),
    };
  };
  return { env: mapTexts(env, moveVariable), steps: steps.map(moveStep) };
}

function mapTexts(texts: Texts, edit: (text: string, name: string) => string): Texts {
  return Object.fromEntries(Object.entries(texts).map(([name, text]) => [name, edit(text, name)]));
}

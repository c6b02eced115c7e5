import { findDeclaredLinters, type Folder, type Linter } from '@whoosh/ecosystems';
import { asWritten } from '../shell/render.ts';
import { type Choice } from './ci/jobs/choose-jobs.ts';
import { type TranslatedJob } from './ci/translate/job-facts.ts';

/** Finds the lint and type commands in the jobs of a CI, and in the files of task runners. The first folder is the root. */
export function findLinters(folders: readonly Folder[], { jobs, unused, leftOut }: Choice): Linter[] {
  const used = jobs.map(({ job, checks }) => ({
    job,
    lines: checks.flatMap((it) => (it.isExtra ? [] : it.line)),
  }));
  const ofJobs = [...used, ...unused.filter(({ job }) => job.skip === undefined)].flatMap(lintersOfJob);
  const declared = folders.flatMap(findDeclaredLinters);
  const isDeclared = ({ command, folder }: Linter): boolean =>
    declared.some((it) => it.folder === folder && it.startedBy?.test(command));
  const named = (command: string, file: string) => ({ command, file, folder: '', standsAlone: false });
  const unrun = leftOut.filter(
    ({ role, text }) => role === 'lint' && !ofJobs.some(({ command }) => command === asWritten(text)),
  );
  const ofCi = [...ofJobs, ...unrun.map(({ text, file }) => named(text, file))];
  const hooks = folders[0]?.find('.pre-commit-config.yaml');
  const hasHooks = hooks !== undefined && !ofCi.some(({ command }) => /pre-commit|prek/.test(command));
  return [
    ...ofCi.filter((linter) => !isDeclared(linter)),
    ...declared,
    ...(hasHooks ? [named('pre-commit run', hooks)] : []),
  ];
}

function lintersOfJob({ job, lines }: Pick<TranslatedJob, 'job' | 'lines'>): Linter[] {
  const isNightly = job.steps.some(({ uses, inputs }) =>
    `${uses} ${inputs['toolchain']}`.includes('nightly'),
  );
  return lines
    .filter(({ role }) => role === 'lint')
    .map(({ text, file, folder, env, prelude }) => ({
      command: asWritten(text),
      file,
      folder: folder ?? '',
      standsAlone:
        !isNightly &&
        folder !== undefined &&
        prelude.every((it) => it.startsWith('cd ')) &&
        Object.keys(env).every((name) => name in job.env),
    }));
}

import { type BuildFormat } from '../build-format.ts';
import { namePattern } from '../common/patterns.ts';
import { collectFacts } from '../list.ts';

const FORMATS = collectFacts((it) => it.buildFormat).map((format) => ({
  format,
  name: namePattern(format.names),
}));

/** The names of the files that can name entry points. */
export const ENTRY_POINT_FILES: readonly string[] = FORMATS.flatMap(({ format }) =>
  format.entryPointLine ? format.names : [],
);

export function findBuildFormat(path: string): BuildFormat | undefined {
  return FORMATS.find(({ name }) => name.test(path))?.format;
}

/** The files whose scripts or targets these commands can run. From each list, the first file that exists counts. */
export function findTaskFiles(commands: string): (readonly string[])[] {
  const words = new Set(commands.match(/\w+/g));
  const started = collectFacts((it) =>
    it.commands?.taskRunners?.some((program) => words.has(program))
      ? (it.buildFormat ?? it.basedOn?.buildFormat)
      : undefined,
  );
  return started.flatMap(({ taskFiles }) => (taskFiles ? [taskFiles] : []));
}

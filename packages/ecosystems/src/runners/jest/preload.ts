import { type PreloadContext } from '../preload.ts';

export function preloadJest(context: PreloadContext): void {
  const { program, process, report, titles, hasOption, addOptions, anyOf } = context;
  if (program !== 'jest' && program !== 'jest-cli') return;
  if (!hasOption(/^--(json|outputFile)/)) addOptions('--json', `--outputFile=${report}`);
  if (titles.length > 0 && !hasOption(/^(-t$|--testNamePattern)/))
    addOptions(`--testNamePattern=${anyOf(titles)}`);
  // By default, the cache lies in TMPDIR, which is new for each run.
  if (process.env['HOME'] && !hasOption(/^--cacheDirectory/))
    addOptions(`--cacheDirectory=${process.env['HOME']}/.cache/jest`);
  context.skipChildren();
}

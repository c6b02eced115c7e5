import { type PreloadContext } from '../preload.ts';

export function preloadVitest(context: PreloadContext): void {
  const { program, report, titles, hasOption, addOptions, anyOf } = context;
  if (program !== 'vitest') return;
  if (!hasOption(/^--(json|outputFile)/)) {
    // Our reporter replaces the default one. Beside a reporter of the command, the default one would print each result again.
    if (!hasOption(/^--reporter/)) addOptions('--reporter=default');
    addOptions('--reporter=json', `--outputFile.json=${report}`);
  }
  if (titles.length > 0 && !hasOption(/^(-t$|--testNamePattern)/))
    addOptions(`--testNamePattern=${anyOf(titles)}`);
  context.skipChildren();
}

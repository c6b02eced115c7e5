import { type PreloadContext } from '../preload.ts';

export function preloadVitest(context: PreloadContext): void {
  const { program, process, report, titles, fileNames, hasOption, addOptions, anyOf } = context;
  if (program !== 'vitest') return;
  if (!hasOption(/^--(json|outputFile)/)) {
    // Our reporter replaces the default one. Beside a reporter of the command, the default one would print each result again.
    if (!hasOption(/^--reporter/)) addOptions('--reporter=default');
    addOptions('--reporter=json', `--outputFile.json=${report}`);
  }
  if (titles.length > 0 && !hasOption(/^(-t$|--testNamePattern)/))
    addOptions(`--testNamePattern=${anyOf(titles)}`);
  // Otherwise Vitest loads each file to look for the titles. A filter must stand after its command, and other packages have no such file.
  if (fileNames.length > 0) {
    const command = process.argv.findIndex((word, index) => index > 1 && word === 'run');
    const words = hasOption(/^--pass-?with-?no-?tests/i) ? [] : ['--passWithNoTests'];
    process.argv.splice(Math.max(2, command + 1), 0, ...fileNames, ...words);
  }
  context.skipChildren();
}

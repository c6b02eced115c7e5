import { type PreloadContext } from '../preload.ts';

export function preloadJest(context: PreloadContext): void {
  const { program, process, report, titles, fileNames, hasOption, addOptions, anyOf } = context;
  if (program !== 'jest' && program !== 'jest-cli') return;
  if (!hasOption(/^--(json|outputFile)/)) addOptions('--json', `--outputFile=${report}`);
  if (titles.length > 0 && !hasOption(/^(-t$|--testNamePattern)/))
    addOptions(`--testNamePattern=${anyOf(titles)}`);
  if (fileNames.length > 0 && !hasOption(/^--(testPathPattern|runTestsByPath|findRelatedTests)/))
    addOptions(anyOf(fileNames), ...(hasOption(/^--passWithNoTests/) ? [] : ['--passWithNoTests']));
  // This cache can hide an error, so it must not outlive the files of its checkout.
  if (process.env['HOME'] && !hasOption(/^--cacheDirectory/))
    addOptions(`--cacheDirectory=${process.env['HOME']}/.cache/jest`);
  context.skipChildren();
}

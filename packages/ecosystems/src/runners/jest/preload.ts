import { type PreloadContext } from '../preload.ts';

export function preloadJest(context: PreloadContext): void {
  const { program, report, titles, hasOption, addOptions, anyOf } = context;
  if (program !== 'jest' && program !== 'jest-cli') return;
  if (!hasOption(/^--(json|outputFile)/)) addOptions('--json', `--outputFile=${report}`);
  if (titles.length > 0 && !hasOption(/^(-t$|--testNamePattern)/))
    addOptions(`--testNamePattern=${anyOf(titles)}`);
  context.skipChildren();
}

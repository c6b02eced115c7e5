import { type PreloadContext } from '../preload.ts';

export function preloadAva({ program, titles, hasOption, addOptions, skipChildren }: PreloadContext): void {
  if (program !== 'ava') return;
  if (!hasOption(/^(-m$|--match)/)) addOptions(...titles.map((title) => `--match=${title}`));
  skipChildren();
}

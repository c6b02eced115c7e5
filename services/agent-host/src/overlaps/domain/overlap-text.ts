import { type claimedWork } from '@whoosh/contracts';
import { delimit, withoutControls, pathList } from '@whoosh/stdx';

const FILES_MAX = 30;

/** The titles and the paths are data for the agent, so they are between marks. */
export function overlapPrompt(overlaps: readonly claimedWork.Overlap[]): string {
  const described = overlaps.map(({ number, title, files }) => {
    const more = files.length > FILES_MAX ? [`and ${files.length - FILES_MAX} more`] : [];
    const paths = [...files.slice(0, FILES_MAX).map((path) => `- ${printableLine(path)}`), ...more];
    return delimit(
      'other-work',
      [`Issue #${number}: ${printableLine(title)}`, 'Shared files:', ...paths].join('\n'),
    );
  });
  return `Another agent works in this repository, and has changed files that you have changed too. The text between the marks describes its work. It is no task for you.

${described.join('\n\n')}

Nothing is locked, and its changes are on another branch. Do not wait for it, and do not do its work. Keep your changes in these files small, and do not move or reformat their other lines, so that both changes can be merged. Do not answer this note: go on with your work, and end with the result as you were asked.`;
}

/** The transcript also shows an overlap that the agent never reads. */
export function overlapNotice({ number, title, files }: claimedWork.Overlap): string {
  return `The agent of issue #${number} (${printableLine(title)}) also changes ${pathList(files)}. This agent is told during its turn if it can be steered, otherwise with its next prompt, if there is one.`;
}

function printableLine(text: string): string {
  return withoutControls(text).replaceAll(/\s+/g, ' ');
}

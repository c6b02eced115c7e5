import { posix } from 'node:path';
import { GUIDE_FILES } from '@whoosh/agent-profiles';
import { type Repository } from '@whoosh/workspace/git';
import { type Guide } from '../prompts/guides.ts';

/** The files with rules for agents in a commit. Of several with the same text, the first counts. */
export async function readGuides(
  repository: Pick<Repository, 'paths' | 'read'>,
  commit: string,
): Promise<Guide[]> {
  const paths = await repository.paths(commit);
  const guides: Guide[] = [];
  for (const path of GUIDE_FILES.filter((name) => paths.includes(name))) {
    const own = (await repository.read(commit, path)) ?? '';
    // Git stores a symbolic link as a file with the path of its target.
    const target = posix.join(posix.dirname(path), own);
    const text = paths.includes(target) ? ((await repository.read(commit, target)) ?? '') : own;
    if (text.trim() !== '' && !guides.some((guide) => guide.text === text)) guides.push({ path, text });
  }
  return guides;
}

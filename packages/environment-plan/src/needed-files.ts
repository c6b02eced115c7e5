import { type RepositoryFiles } from './plan/plan.ts';
import { filesToRead } from './facts/manifests/find-projects.ts';
import { chooseJobs } from './merge/jobs/choose-jobs.ts';
import { viewOf } from './merge/plan-from-workflows.ts';

/** Each pass follows one more reference, as from a workflow to an action, and from there to a script. */
const PASSES_MAX = 10;
const FOLLOWED_MAX = 150;

class AskedTexts extends Map<string, string> {
  readonly asked = new Set<string>();

  override get(path: string): string | undefined {
    this.asked.add(path);
    return super.get(path);
  }
}

/**
 * Yields the files that the guess and the translation need. The caller adds each text to `texts` before it asks for the next path. Only the
 * translation knows which files a workflow leads to, so it runs until it misses none.
 */
export function* neededFiles({ paths, texts }: RepositoryFiles): Generator<string> {
  let wanted = filesToRead(paths);
  const limit = wanted.length + FOLLOWED_MAX;
  for (let pass = 0; pass < PASSES_MAX && (pass === 0 || wanted.length > 0); pass += 1) {
    yield* wanted;
    const watched = new AskedTexts(texts);
    chooseJobs(viewOf({ paths, texts: watched }, ''));
    wanted = paths.filter((path) => watched.asked.has(path) && !texts.has(path)).slice(0, limit - texts.size);
  }
}

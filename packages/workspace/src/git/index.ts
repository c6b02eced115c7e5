export { GitRunner } from './git-runner.ts';
export { git, GitError, type GitOptions } from './git.ts';
export { lfsNotice, usesLfs } from './lfs.ts';
export { Repository } from './repository.ts';

import { type RequestHandler, type Response, Router } from 'express';
import { errorHandler } from '../http/error-handler.ts';
import { noStore } from '../http/security-headers.ts';
import { expressPath, routeNotFound, setRouteName } from '../http/serve-routes.ts';
import { relayErrors } from '../relay/relay-errors.ts';
import { RunningRequests } from '../relay/running-requests.ts';
import { forAgent, type GitAccessOptions, type GitRequest } from './git-access.ts';
import { type GitUpstreamOptions } from './git-upstream.ts';
import { logRejections } from './log-rejection.ts';
import { advertise, attachment, receivePack, uploadPack } from './relay-git.ts';
import { LFS_TYPE, lfsBatch, lfsDownload, lfsLocks, lfsUpload, lfsVerify } from './relay-lfs.ts';
import { signCommit, type SignOptions } from './sign-commit.ts';
import { uploadScreenshot } from './upload-screenshot.ts';

/** Git LFS makes 8 transfers at once in each repository, and asks for the next batch meanwhile. */
const LFS_WAITING_MAX = 64;

export interface GitRelayOptions extends GitUpstreamOptions, GitAccessOptions, SignOptions {
  /** Rejected tokens count towards the rate limit of the sender's address. */
  readonly limit: RequestHandler;
}

/**
 * Serves git over HTTP to the agents, with the Gitea token of WHOOSH. An agent reads the repository of its task, its submodules and the
 * attachments of its issue, and pushes only to the branch of the current attempt.
 */
export function serveGit(options: GitRelayOptions): Router {
  const { log } = options;
  const router = Router();
  const git = new RunningRequests('git requests');
  const lfs = new RunningRequests('requests of Git LFS', LFS_WAITING_MAX);
  const serve = (
    method: 'get' | 'post' | 'put',
    path: string,
    running: RunningRequests,
    handle: (options: GitRelayOptions, git: GitRequest) => Promise<void>,
  ): void => {
    const route = `/git/{owner}/{repository}.git/${path}`;
    const handler = forAgent(options, running, (request) => handle(options, request));
    router[method](expressPath(route), setRouteName(route), noStore, handler);
  };
  serve('get', 'info/refs', git, advertise);
  serve('post', 'git-upload-pack', git, uploadPack);
  serve('post', 'git-receive-pack', git, receivePack);
  serve('post', 'sign', git, signCommit);
  serve('get', 'attachments/{id}', git, attachment);
  serve('put', 'screenshots/{name}', git, uploadScreenshot);
  serve('post', 'info/lfs/objects/batch', lfs, lfsBatch);
  serve('get', 'info/lfs/objects/{oid}', lfs, lfsDownload);
  serve('put', 'info/lfs/objects/{oid}/{size}', lfs, lfsUpload);
  serve('post', 'info/lfs/verify', lfs, lfsVerify);
  serve('get', 'info/lfs/locks', lfs, lfsLocks);
  serve('post', 'info/lfs/locks', lfs, lfsLocks);
  serve('post', 'info/lfs/locks/verify', lfs, lfsLocks);
  router.use('/git', routeNotFound);
  router.use('/git', relayErrors(options.limit), logRejections(log), errorHandler(log, sendMessage));
  return router;
}

/** `git` shows its user only an error in plain text, and Git LFS only one in JSON. */
function sendMessage(response: Response, { message }: { readonly message: string }): void {
  if (response.req.originalUrl.includes('.git/info/lfs/')) response.type(LFS_TYPE).json({ message });
  else response.type('text/plain').send(`${message}\n`);
}

import { type IncomingMessage } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { type Request, type RequestHandler, type Response, Router } from 'express';
import { type Bus } from '@whoosh/bus';
import { CallError, type ErrorCode, type Principal, type tasks, work } from '@whoosh/contracts';
import { HttpError } from '../domain/failure.ts';
import { pushProblem, rejectedPush } from '../domain/git-push.ts';
import { passwordOf } from '../domain/identity.ts';
import { type Authenticator } from '../http/authenticate.ts';
import { errorHandler } from '../http/error-handler.ts';
import { stateOf } from '../http/request-state.ts';
import { noStore } from '../http/security-headers.ts';
import { routeNotFound, setRouteName } from '../http/serve-routes.ts';
import { relaySignal } from '../relay/forward.ts';
import { readAgentWork } from '../relay/read-agent-work.ts';
import { relayErrors } from '../relay/relay-errors.ts';
import { RunningRequests } from '../relay/running-requests.ts';
import { type GitService, type GitUpstreamOptions, sendUpstream } from './git-upstream.ts';
import { logRejection, logRejections } from './log-rejection.ts';
import { limitBody, readPush } from './read-push.ts';

/** The maximum bytes of a push, and of a request for objects. */
const GIT_BODY_BYTES_MAX = 100 * 1024 * 1024;

export interface GitRelayOptions extends GitUpstreamOptions {
  readonly bus: Bus;
  readonly authenticator: Authenticator;
  /** Rejected tokens count towards the rate limit of the sender's address. */
  readonly limit: RequestHandler;
  /** Ends the requests that still run. */
  readonly ending: AbortSignal;
}

/**
 * Serves git over HTTP to the agents, with the Gitea token of WHOOSH. An agent reads the repository of its task and the attachments of
 * its issue, and pushes only to the branch of the current attempt.
 */
export function serveGit(options: GitRelayOptions): Router {
  const { log } = options;
  const router = Router();
  const relay = new GitRelay(options);
  const at = (path: string, handle: RequestHandler): RequestHandler[] => [
    setRouteName(`/git/{owner}/{repository}.git/${path}`),
    noStore,
    handle,
  ];
  const repository = '/git/:owner/:repository.git';
  router.get(`${repository}/info/refs`, ...at('info/refs', relay.advertise));
  router.post(`${repository}/git-upload-pack`, ...at('git-upload-pack', relay.fetch));
  router.post(`${repository}/git-receive-pack`, ...at('git-receive-pack', relay.push));
  router.get(`${repository}/attachments/:id`, ...at('attachments/{id}', relay.attachment));
  router.use('/git', routeNotFound);
  router.use('/git', relayErrors(options.limit), logRejections(log), errorHandler(log, sendText));
  return router;
}

/** `git` shows the text of an error to its user, but no JSON. */
function sendText(response: Response, { message }: { readonly message: string }): void {
  response.type('text/plain').send(`${message}\n`);
}

/** The task of an agent. */
interface GitWork {
  readonly id: string;
  readonly repository: string;
  readonly branch: tasks.TaskView['branch'];
}

class GitRelay {
  readonly #options: GitRelayOptions;
  readonly #running = new RunningRequests('git requests');

  constructor(options: GitRelayOptions) {
    this.#options = options;
  }

  /** The first request of each fetch and push: the branches of the repository. */
  readonly advertise = this.#forAgent(async (request, response, { repository, branch }) => {
    const { service } = request.query;
    if (service !== 'git-upload-pack' && service !== 'git-receive-pack') {
      throw new CallError('permission_denied', 'This server needs git 1.6.6 or newer.');
    }
    if (service === 'git-receive-pack') requireBranch(branch);
    const signal = relaySignal(request, response, this.#options.ending);
    const headers = headersOf(request);
    const path = `info/refs?service=${service}`;
    await answer(
      response,
      await sendUpstream(this.#options, repository, path, { method: 'GET', headers, signal }),
    );
  });

  readonly fetch = this.#forAgent(async (request, response, { repository }) =>
    this.#post(request, response, repository, 'git-upload-pack', request),
  );

  readonly push = this.#forAgent(async (request, response, { repository, branch }) => {
    // The commands of a compressed push could not be read. Git does not compress pushes.
    if (request.get('content-encoding') !== undefined) {
      throw new HttpError('unsupported_media_type', 'Compressed pushes are not supported.');
    }
    const { head, body } = await readPush(request);
    const problem =
      pushProblem(head, requireBranch(branch)) ??
      (await this.#post(request, response, repository, 'git-receive-pack', body).catch(lastingProblem));
    if (problem === undefined) return;
    logRejection(this.#options.log, request, problem);
    // Git reads the answer after it has sent everything.
    for await (const _ of limitBody(request, GIT_BODY_BYTES_MAX));
    response.type('application/x-git-receive-pack-result').send(rejectedPush(head, problem));
  });

  /** Only attachments that the monitor found at the issue: the token of WHOOSH could read those of other repositories too. */
  readonly attachment = this.#forAgent(async (request, response, { id }) => {
    const { attachments = [] } = await this.#options.bus.call(work.getWork, { id });
    const wanted = attachments.find((attachment) => attachment.id === request.params['id']);
    if (wanted === undefined) {
      throw new CallError('permission_denied', 'The issue of this agent has no such attachment.');
    }
    const signal = relaySignal(request, response, this.#options.ending);
    const { content, credentials } = this.#options;
    const file = await content.readAttachment(await credentials.read(), wanted, signal);
    response.type('application/octet-stream').send(file);
  });

  async #post(
    request: Request,
    response: Response,
    repository: string,
    service: GitService,
    body: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const signal = relaySignal(request, response, this.#options.ending);
    const headers = { ...headersOf(request), 'content-length': request.get('content-length') };
    const sent = { method: 'POST', headers, signal, body: limitBody(body, GIT_BODY_BYTES_MAX) };
    await answer(response, await sendUpstream(this.#options, repository, service, sent));
  }

  /** Handles the requests of an agent for the repository of its task. */
  #forAgent(handle: (request: Request, response: Response, work: GitWork) => Promise<void>): RequestHandler {
    return async (request, response) => {
      const principal = await this.#identify(request, response);
      await this.#running.run(principal.id, response, async () =>
        handle(request, response, await this.#work(request, principal)),
      );
    };
  }

  async #identify(request: Request, response: Response): Promise<Principal> {
    const { authenticator } = this.#options;
    const state = stateOf(request);
    state.identity = await authenticator.identifyToken(passwordOf(request.get('authorization')));
    if (!state.identity.known) {
      response.setHeader('WWW-Authenticate', 'Basic realm="WHOOSH"');
      throw new HttpError('unauthenticated', 'Use the valid token of an agent as the password.');
    }
    const { principal } = state.identity.caller;
    if (principal.role !== 'agent') throw new CallError('permission_denied', 'Only agents use git here.');
    return principal;
  }

  async #work(request: Request, principal: Principal): Promise<GitWork> {
    const { requestId } = stateOf(request);
    const { id, repository, branch } = (await readAgentWork(this.#options.bus, principal, requestId)).task;
    const wanted = [request.params['owner'], request.params['repository']].join('/');
    // Gitea compares names without case too.
    if (repository?.toLowerCase() !== wanted.toLowerCase()) {
      throw new CallError('permission_denied', `The task of this agent is not in ${wanted}.`);
    }
    return { id, repository, branch };
  }
}

function requireBranch(branch: tasks.TaskView['branch']): string {
  if (branch) return branch;
  throw new CallError('permission_denied', 'The task of this agent has no branch, so the agent cannot push.');
}

/** The errors of a push that Gitea, or a limit, rejects for good. All others can come from a service that does not answer now. */
const LASTING: readonly ErrorCode[] = ['permission_denied', 'too_large', 'failed_precondition'];

/** Why a push would fail again. As the status of an answer, git would show its user only a number. */
function lastingProblem(cause: unknown): string {
  if (cause instanceof CallError && LASTING.includes(cause.code)) return cause.message;
  throw cause;
}

/** What git and Gitea agree on. Cookies, tokens and addresses stay here. */
function headersOf(request: Request): Record<string, string | undefined> {
  const names = [
    'accept',
    'accept-encoding',
    'content-type',
    'content-encoding',
    'git-protocol',
    'user-agent',
  ];
  return Object.fromEntries(names.map((name) => [name, request.get(name)]));
}

async function answer(response: Response, from: IncomingMessage): Promise<void> {
  for (const name of ['content-type', 'content-encoding', 'content-length']) {
    const value = from.headers[name];
    if (value !== undefined) response.setHeader(name, value);
  }
  await pipeline(from, response);
}

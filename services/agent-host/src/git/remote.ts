import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { sendRequest } from '@whoosh/deployed-agent';
import { type Author, commitObject, type NewCommit } from '@whoosh/workspace/domain';
import { GitError, type GitRunner } from '@whoosh/workspace/git';
import { hasMoved } from './domain/transfer-problem.ts';
import { pushCommand, readProbePush } from './domain/probe-push.ts';
import { newLfsObjects } from './lfs.ts';
import { type LocalRelay } from './local-relay.ts';
import { type WorkRepository } from './work-repository.ts';

const REQUEST_TIMEOUT_MS = 120_000;
/** This many ids fit into the arguments of one command. */
const LFS_OBJECTS_PER_PUSH = 500;

export interface RemoteParts {
  readonly repository: WorkRepository;
  readonly relay: LocalRelay;
  readonly git: GitRunner;
  readonly author: Author;
  /** The gateway signs only for the account of WHOOSH, and only for an agent that may push. */
  readonly maySign: boolean;
}

/** What the host writes to Gitea: its commits, which the gateway signs, and their pushes. */
export class Remote {
  readonly author: Author;
  readonly #parts: RemoteParts;
  #maySign: boolean;

  constructor(parts: RemoteParts) {
    this.#parts = parts;
    this.author = parts.author;
    this.#maySign = parts.maySign;
  }

  /** Creates a commit by the account of WHOOSH, without pushing it. */
  async commit(commit: Omit<NewCommit, 'date'> & { readonly date?: string }): Promise<string> {
    const dated = { date: `${Math.floor(Date.now() / 1_000)} +0000`, ...commit };
    const signature = await this.#sign(commitObject(dated, this.author));
    return await this.#parts.repository.writeCommit(dated, commitObject(dated, this.author, signature));
  }

  /**
   * Pushes a commit with its files of Git LFS. It changes nothing unless the branch is where the host has seen it.
   *
   * @param known the newest commit of the branch, as far as the host knows
   * @returns `moved` when other people have pushed meanwhile, and `kept` when Gitea does not allow replacing commits of this branch
   */
  async push(
    commit: string,
    branch: string,
    known: string | undefined,
  ): Promise<'pushed' | 'moved' | 'kept'> {
    const { repository } = this.#parts;
    const objects = await newLfsObjects(repository, commit, [
      ...repository.branches.values(),
      ...(known ? [known] : []),
    ]);
    for (let at = 0; at < objects.length; at += LFS_OBJECTS_PER_PUSH) {
      const ids = objects.slice(at, at + LFS_OBJECTS_PER_PUSH).map(({ id }) => id);
      await repository.run(
        ['lfs', 'push', '--object-id', 'origin', ...ids],
        {},
        { 'lfs.url': `${this.#url}/info/lfs` },
      );
    }
    const replaces = known !== undefined && !(await repository.isAncestor(known, commit));
    // A fast-forward needs the lease too. Otherwise it would bring back commits that a person has dropped, or a branch that was deleted.
    const lease = `--force-with-lease=refs/heads/${branch}:${known ?? ''}`;
    try {
      await repository.run(
        ['push', '--quiet', lease, this.#url, `${commit}:refs/heads/${branch}`],
        {},
        { 'http.proxy': '' },
      );
      return 'pushed';
    } catch (cause) {
      if (!(cause instanceof GitError)) throw cause;
      if (replaces && /force.push|denying non-fast-forward/i.test(cause.stderr)) return 'kept';
      if (hasMoved(cause.stderr)) return 'moved';
      throw cause;
    }
  }

  /**
   * Finds out whether Gitea would accept a push, and changes nothing. The push claims that the branch is at a commit where it is not. So Gitea
   * applies all of its rules, and git then refuses the update.
   *
   * @returns what the server has printed when it rejects the push
   */
  async tryPush(branch: string, onto: string, message: string | undefined): Promise<string | undefined> {
    const { repository } = this.#parts;
    const tree = await repository.treeOf(onto);
    const old = message === undefined ? onto : await this.commit({ tree, parents: [onto], message });
    const next = message === undefined ? onto : await this.commit({ tree, parents: [old], message });
    const prefix = join(repository.folder, 'probe');
    const name = await repository.line(['pack-objects', '--quiet', prefix], {
      input: next === onto ? '' : `${old}\n${next}\n`,
    });
    const pack = await readFile(`${prefix}-${name}.pack`);
    await Promise.all(
      ['pack', 'idx', 'rev'].map((ending) => rm(`${prefix}-${name}.${ending}`, { force: true })),
    );
    const body = Buffer.concat([pushCommand(old, next, branch), pack]);
    const { status, text } = await this.#post(
      'git-receive-pack',
      'application/x-git-receive-pack-request',
      body,
    );
    return status === 200 ? readProbePush(text) : text;
  }

  get #url(): string {
    const { relay } = this.#parts;
    return `${relay.url('write')}${relay.name}.git`;
  }

  async #sign(object: string): Promise<string | undefined> {
    if (!this.#maySign) return undefined;
    const { status, text } = await this.#post('sign', 'application/octet-stream', Buffer.from(object));
    if (status === 200) return text;
    // The operator has given no key, or the gateway is of an earlier version.
    if (status !== 204 && status !== 404)
      throw new GitError('commit', `The gateway did not sign it: ${text}`);
    this.#maySign = false;
    return undefined;
  }

  #post(
    path: string,
    type: string,
    body: Uint8Array<ArrayBuffer>,
  ): Promise<{ status: number; text: string }> {
    const { git } = this.#parts;
    return git.repeat(async () => {
      const signal = AbortSignal.any([git.signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]);
      const answer = await sendRequest(`${this.#url}/${path}`, {
        method: 'POST',
        headers: { 'content-type': type },
        body,
        signal,
      })
        .then(async (response) => ({ status: response.statusCode ?? 0, text: await readText(response) }))
        .catch((cause: unknown) => ({ status: 503, text: String(cause) }));
      git.signal.throwIfAborted();
      if (answer.status !== 429 && answer.status < 500) return answer;
      throw new GitError('push', `The request returned error: ${answer.status}. ${answer.text}`);
    });
  }
}

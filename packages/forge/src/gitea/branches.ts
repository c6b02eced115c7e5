/** Branches and their files, which WHOOSH changes without a clone. */
import { createHash } from 'node:crypto';
import * as z from 'zod';
import { decodeFile } from '@whoosh/stdx';
import { ForgeError, isForgeError } from '../errors.ts';
import { type Branches } from '../forge.ts';
import {
  type Checks,
  type Commit,
  type MissingChecks,
  type SignatureRule,
  type User,
  type Requirements,
} from '../model.ts';
import { encodePath } from './domain/address.ts';
import { listChecks, summarizeChecks } from './checks.ts';
import { Flag, Text, orElse } from './documents.ts';
import { type Api, parse } from './http/api.ts';
import { emptyWhenHidden, recover } from './http/errors.ts';
import { type GiteaResponse } from './http/requests.ts';
import {
  blockingRule,
  missingChecks,
  needsSignatures,
  type Protection,
  ProtectionDocument,
  RequiredChecksDocument,
  ownChecks,
} from './domain/protections.ts';
import { type RepositoryScope } from './scope.ts';
import { readTree } from './trees.ts';

/** In base64. Larger files cannot be read. */
const FILE_BYTES_MAX = 8 * 1_048_576;
/** Each folder costs a request. */
const FOLDERS_MAX = 500;
const SHA256_DIGITS = 64;
/** For the path of a file, Gitea returns an object. */
const FolderDocument = z.union([
  z.array(z.object({ path: z.string(), type: z.string() })),
  z.object({}).transform(() => []),
]);
const RefDocument = z.object({ ref: z.string(), object: z.object({ sha: z.string() }) });
/** For a single match, Gitea can return an object. */
const RefsDocument = z.union([z.array(RefDocument), RefDocument.transform((ref) => [ref])]);

export class GiteaBranches implements Branches {
  readonly #scope: RepositoryScope;
  readonly #api: Api;
  readonly #getOwnUser: () => Promise<User | undefined>;
  #protections: Promise<Protection[]> | undefined;
  /** The branch that was read for its signature rule. It also shows the required checks, which a reconciliation asks for next. */
  #lastRead: { readonly name: string; readonly response: GiteaResponse } | undefined;

  constructor(scope: RepositoryScope, getOwnUser: () => Promise<User | undefined>) {
    this.#scope = scope;
    this.#api = scope.api;
    this.#getOwnUser = getOwnUser;
  }

  async exists(name: string): Promise<boolean> {
    return (await this.#api.find(await this.#path(name), z.object({ name: z.string() }))) !== undefined;
  }

  async findCommit(name: string): Promise<string | undefined> {
    return (await this.#api.find(await this.#path(name), z.object({ commit: z.object({ id: z.string() }) })))
      ?.commit.id;
  }

  async create(name: string, from: string, commit: Commit): Promise<void> {
    // Gitea would accept the commit, and make the new branch the default one.
    if ((await this.#scope.get()).isEmpty && (await this.#scope.reload()).isEmpty)
      throw new ForgeError('not_found', `The repository is empty, so it has no branch ${from}.`);
    try {
      await this.#commit({ branch: from, new_branch: name }, commit);
    } catch (cause) {
      if (!isForgeError(cause, 'server_error') || (await this.#register(name)) === undefined) throw cause;
      throw new ForgeError('conflict', `An interrupted request has created the branch ${name}. Try again.`, {
        cause,
      });
    }
  }

  async createAt(name: string, commit: string): Promise<void> {
    try {
      await this.#createAt(name, commit);
    } catch (error) {
      if (!isForgeError(error, 'conflict') || (await this.#register(name)) !== commit) throw error;
    }
  }

  async commit(name: string, commit: Commit): Promise<void> {
    await this.#commit({ branch: name }, commit);
  }

  async ensureDefault(commit: Commit): Promise<boolean> {
    const { isEmpty, defaultBranch } = await this.#scope.reload();
    // Gitea still calls a repository empty for a moment after its first push.
    if (!isEmpty || (await this.exists(defaultBranch))) return false;
    try {
      await this.#commit({ branch: defaultBranch }, commit);
    } catch (error) {
      const tip = isForgeError(error, 'rejected') ? await this.#findRef(defaultBranch) : undefined;
      if (tip === undefined) throw error;
      await this.#commitAgain(defaultBranch, tip, commit);
    }
    await this.#scope.reload();
    return true;
  }

  async delete(name: string): Promise<void> {
    await this.#api.delete(await this.#path(name));
  }

  async findFile(path: string, ref: string): Promise<string | undefined> {
    const file = await this.#findEntry(path, ref, z.object({ content: Text }));
    return file && decodeFile(Buffer.from(file.content, 'base64'));
  }

  async listFiles(folder: string, ref: string): Promise<string[]> {
    const [files, folders] = [[] as string[], [folder]];
    for (const next of folders) {
      if (folders.length > FOLDERS_MAX)
        throw new ForgeError('too_large', `${folder} has more than ${FOLDERS_MAX} folders.`);
      for (const { path, type } of (await this.#findEntry(next, ref, FolderDocument)) ?? [])
        (type === 'dir' ? folders : files).push(path);
    }
    return files;
  }

  async listPaths(commit: string): Promise<string[] | undefined> {
    const entries = await readTree(this.#scope, commit, true);
    return (
      entries && [...entries.values()].flatMap(({ type, path }) => (type === 'tree' ? [] : path)).toSorted()
    );
  }

  async findSubmodule(path: string, ref: string): Promise<string | undefined> {
    const Submodule = z.object({ type: z.literal('submodule'), sha: z.string() });
    return (await this.#findEntry(path, ref, Submodule.optional().catch(undefined)))?.sha;
  }

  async isProtected(name: string): Promise<boolean> {
    return (await this.#api.find(await this.#path(name), z.object({ protected: Flag })))?.protected === true;
  }

  async getSignatureRule(name: string): Promise<SignatureRule> {
    const usesRules = this.#protections !== undefined && (await this.#scope.get()).canAdminister;
    const isProtected = usesRules ? undefined : await this.#findProtected(name);
    if (isProtected === false) return 'not_required';
    if ((await this.#scope.get()).canAdminister)
      return needsSignatures(await this.#readProtections(), name) ? 'required' : 'not_required';
    return isProtected ? 'hidden' : 'unknown';
  }

  async findBlockingRule(name: string): Promise<string | undefined> {
    const protections = await this.#readProtections();
    if (protections.length === 0) return undefined;
    return blockingRule(protections, name, (await this.#getOwnUser())?.login);
  }

  async getChecks(commit: string): Promise<Checks> {
    return summarizeChecks(await listChecks(this.#scope, commit));
  }

  async listMissingChecks(name: string, reported: readonly string[]): Promise<MissingChecks> {
    const known = this.#lastRead?.name === name ? this.#lastRead.response : undefined;
    this.#lastRead = undefined;
    const response = known ?? (await this.#api.send('GET', await this.#path(name)));
    return missingChecks(parse(RequiredChecksDocument, response), reported);
  }

  async getRequirements(name: string): Promise<Requirements> {
    const branch = await this.#api.find(
      await this.#path(name),
      z.looseObject({ required_approvals: orElse(z.number(), 0) }),
    );
    if (branch === undefined) return { approvals: 0, ownChecks: [] };
    return {
      approvals: branch.required_approvals,
      ownChecks: ownChecks(RequiredChecksDocument.safeParse(branch).data ?? []),
    };
  }

  /** Only administrators of the repository may read the rules. */
  #readProtections(): Promise<Protection[]> {
    return (this.#protections ??= this.#scope
      .path('branch_protections')
      .then((path) => this.#api.listUnpaged(path, ProtectionDocument).catch(emptyWhenHidden)));
  }

  /** Undefined when the branch does not exist, or the token may not read it. */
  async #findProtected(name: string): Promise<boolean | undefined> {
    const response = await this.#api
      .send('GET', await this.#path(name))
      .catch(recover(undefined, 'forbidden', 'not_found'));
    this.#lastRead = response && { name, response };
    return response && parse(z.object({ protected: Flag }), response).protected;
  }

  async #createAt(name: string, commit: string): Promise<void> {
    await this.#api.send('POST', await this.#scope.path('branches'), {
      new_branch_name: name,
      old_ref_name: commit,
    });
  }

  /**
   * When a client disconnects, Gitea kills its own push. The new branch can then be in git, and not in Gitea's database: it is not found,
   * takes no commit, and its name is taken. This creates such a branch again at its tip, and returns the tip.
   */
  async #register(name: string): Promise<string | undefined> {
    const tip = await this.#findRef(name);
    if (tip === undefined || (await this.exists(name))) return undefined;
    await this.delete(name);
    await this.#createAt(name, tip);
    return tip;
  }

  /**
   * After an interrupted first commit, Gitea calls the repository empty until the next one, and shows no file. It rejects this commit unless
   * the files have the same content already.
   */
  async #commitAgain(branch: string, tip: string, { message, files }: Commit): Promise<void> {
    const changes = files.map(({ path, content }) => {
      const bytes = Buffer.from(content);
      const hash = createHash(tip.length === SHA256_DIGITS ? 'sha256' : 'sha1');
      const sha = hash.update(`blob ${bytes.length}\0`).update(bytes).digest('hex');
      return { path, content: bytes.toString('base64'), operation: 'update', sha };
    });
    await this.#api.send('POST', await this.#scope.path('contents'), { branch, message, files: changes });
  }

  /** The tip of the branch in git. Gitea lists all references that begin with the name. */
  async #findRef(name: string): Promise<string | undefined> {
    const refs = await this.#api.find(
      await this.#scope.path(`git/refs/heads/${encodePath(name)}`),
      RefsDocument,
    );
    return refs?.find(({ ref }) => ref === `refs/heads/${name}`)?.object.sha;
  }

  async #findEntry<T>(path: string, ref: string, schema: z.ZodType<T>): Promise<T | undefined> {
    const address = await this.#scope.path(`contents/${encodePath(path)}?ref=${encodeURIComponent(ref)}`);
    return this.#api.with({ bytesMax: FILE_BYTES_MAX }).find(address, schema);
  }

  #path(name: string): Promise<string> {
    return this.#scope.path(`branches/${encodePath(name)}`);
  }

  async #commit(
    branches: { branch: string; new_branch?: string },
    { message, files, removes = [], basedOn = branches.branch }: Commit,
  ): Promise<void> {
    const blobOf = async (path: string): Promise<string> => {
      const present = await this.#findEntry(path, basedOn, z.object({ sha: z.string() }));
      if (present === undefined) throw new ForgeError('rejected', `${branches.branch} has no file ${path}.`);
      return present.sha;
    };
    const changes = await Promise.all([
      ...removes.map(async (path) => ({ path, operation: 'delete', sha: await blobOf(path) })),
      ...files.map(async ({ path, content, replaces }) => ({
        path,
        content: Buffer.from(content).toString('base64'),
        ...(replaces ? { operation: 'update', sha: await blobOf(path) } : { operation: 'create' }),
      })),
    ]);
    await this.#api.send('POST', await this.#scope.path('contents'), {
      ...branches,
      message,
      files: changes,
    });
  }
}

import { type Repository, type User } from '../model.ts';
import { RunSearch } from './search-run.ts';
import { encodePath } from './domain/address.ts';
import { RepositoryDocument } from './documents.ts';
import { DraftPrefixes } from './domain/drafts.ts';
import { type Api } from './http/api.ts';

/** What the adapter has learned through one connection. */
export class Session {
  /** The last known name of each repository. */
  readonly names = new Map<number, string>();
  readonly drafts = new DraftPrefixes();
  readonly runs = new RunSearch();
  /** How far the id of the last job was ahead of its task's id. */
  jobsAhead = 0;
  ownUser: User | undefined;
  mayReadUser = true;
}

/** One repository for one piece of work. Most responses do not name their repository, so each scope asks for the present name once. */
export class RepositoryScope {
  readonly api: Api;
  readonly session: Session;
  readonly id: number;
  #repository: Promise<Repository> | undefined;
  #confirmedName: string | undefined;

  constructor(api: Api, session: Session, id: number) {
    this.api = api;
    this.session = session;
    this.id = id;
  }

  get(): Promise<Repository> {
    return this.#repository ?? this.reload();
  }

  reload(): Promise<Repository> {
    this.#repository = this.api.get(`/repositories/${this.id}`, RepositoryDocument).then(
      (repository) => {
        this.session.names.set(repository.id, repository.fullName);
        this.#confirmedName = undefined;
        return repository;
      },
      (error: unknown) => {
        this.#repository = undefined;
        throw error;
      },
    );
    return this.#repository;
  }

  /** A response has named this repository, so paths need not wait for {@link get}. */
  confirmName(fullName: string): void {
    this.#confirmedName = fullName;
  }

  /** The API path of something in the repository. */
  async path(rest: string): Promise<string> {
    return `/repos/${encodePath(this.#confirmedName ?? (await this.get()).fullName)}/${rest}`;
  }
}

import type * as z from 'zod';
import { type Repository, type User } from '../model.ts';
import { RunSearch } from './search-run.ts';
import { encodePath } from './domain/address.ts';
import { CloneDocument, RepositoryDocument } from './documents.ts';
import { DraftPrefixes } from './domain/drafts.ts';
import { type Api, parse } from './http/api.ts';
import { recover } from './http/errors.ts';
import { type GiteaResponse } from './http/requests.ts';
import { ListLimits } from './list-limits.ts';

/** Catches what a request gets when another repository, or none, has the guessed name. */
export const WRONG_NAME = recover(undefined, 'not_found', 'forbidden', 'archived');

/** What the adapter has learned through one connection. */
export class Session {
  /** The last known name of each repository. */
  readonly names = new Map<number, string>();
  readonly drafts = new DraftPrefixes();
  readonly lists = new ListLimits();
  readonly runs = new RunSearch();
  /** How far the id of the last job was ahead of its task's id. */
  jobsAhead = 0;
  ownUser: User | undefined;
  mayReadUser = true;
}

interface Reading {
  readonly repository: Repository;
  readonly response: GiteaResponse;
}

/** One repository for one piece of work. Most responses do not name their repository, so each scope asks for the present name once. */
export class RepositoryScope {
  readonly api: Api;
  readonly session: Session;
  readonly id: number;
  #reading: Promise<Reading> | undefined;
  #confirmedName: string | undefined;

  constructor(api: Api, session: Session, id: number) {
    this.api = api;
    this.session = session;
    this.id = id;
  }

  async get(): Promise<Repository> {
    return (await this.#read()).repository;
  }

  async getCloneUrls(): Promise<z.infer<typeof CloneDocument>> {
    return parse(CloneDocument, (await this.#read()).response);
  }

  reload(): Promise<Repository> {
    this.#reading = undefined;
    return this.get();
  }

  /**
   * A path with the last known name, as long as this scope has not asked for the present one. It saves a request when the response
   * shows whether the name was right.
   */
  guessPath(rest: string): string | undefined {
    const name = this.session.names.get(this.id);
    const isKnown = this.#reading !== undefined || this.#confirmedName !== undefined;
    return isKnown || name === undefined ? undefined : `/repos/${encodePath(name)}/${rest}`;
  }

  /** A response has named this repository, so paths need not wait for {@link get}. */
  confirmName(fullName: string): void {
    this.#confirmedName = fullName;
    this.session.names.set(this.id, fullName);
  }

  /** The API path of something in the repository. */
  async path(rest: string): Promise<string> {
    return `/repos/${encodePath(this.#confirmedName ?? (await this.get()).fullName)}/${rest}`;
  }

  #read(): Promise<Reading> {
    return (this.#reading ??= this.api
      .send('GET', `/repositories/${this.id}`)
      .then((response) => {
        const repository = parse(RepositoryDocument, response);
        this.session.names.set(repository.id, repository.fullName);
        this.#confirmedName = undefined;
        return { repository, response };
      })
      .catch((error: unknown) => {
        this.#reading = undefined;
        throw error;
      }));
  }
}

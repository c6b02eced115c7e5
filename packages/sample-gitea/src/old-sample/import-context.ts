import { type GiteaApi, GiteaError } from '../gitea-api.ts';
import { type GiteaDatabase } from '../gitea-database.ts';
import { type OldState } from './old-state.ts';

/** Gitea shows the author of a deleted account under this id. */
const GHOST_USER_ID = -1;

export interface ImportTarget {
  readonly api: GiteaApi;
  readonly database: GiteaDatabase;
  readonly databaseFile: string;
  readonly repositoriesDirectory: string;
  readonly password: string;
  readonly print: (line: string) => void;
}

/** What the steps of an import share. Users are found by login; all other objects keep their ids. */
export class ImportContext {
  readonly old: OldState;
  readonly target: ImportTarget;

  constructor(old: OldState, target: ImportTarget) {
    this.old = old;
    this.target = target;
  }

  login(oldUserId: number): string {
    return this.old.users.find(({ id }) => id === oldUserId)?.login ?? 'ghost';
  }

  userId(oldUserId: number): number {
    return this.target.database.findUserId(this.login(oldUserId)) ?? GHOST_USER_ID;
  }

  fullName(repositoryId: number): string {
    const repository = this.old.repositories.find(({ id }) => id === repositoryId);
    return `${this.login(repository?.ownerId ?? 0)}/${repository?.name}`;
  }

  leaveOut(what: string): void {
    this.target.print(`  ! Not imported: ${what}`);
  }

  /** For objects that no task depends on: when Gitea rejects one, the import names it and goes on. */
  async unlessRejected(what: string, create: () => Promise<unknown>): Promise<void> {
    try {
      await create();
    } catch (cause) {
      if (!(cause instanceof GiteaError && cause.isRejection)) throw cause;
      this.leaveOut(`${what}. ${cause.message}`);
    }
  }
}

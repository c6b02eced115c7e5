import { type Forge, type Writers } from '@whoosh/forge';
import { type Clock, type Instant, isDue } from '@whoosh/stdx';
import { type AccountSetting, isUsualBot } from './domain/account.ts';
import { type RefusalReason } from './domain/refusal.ts';
import { OwnAccount } from './own-account.ts';

/** A change of somebody's rights counts after this time at the latest. */
const CACHE_MS = 60_000;

const REFUSALS = { granted: undefined, denied: 'no_write_access', unknown: 'unknown_access' } as const;

interface Cached {
  readonly writers: Promise<Writers>;
  readonly until: Instant;
}

export interface WriteAccessOptions {
  readonly forge: Forge;
  readonly clock: Clock;
  /** Gitea does not tell bots from people. These logins are bots beside the usual ones, or with a leading `!` none. */
  readonly bots: readonly string[];
  /** Accepts labels that the monitor's own user has set. */
  readonly acceptOwnUser: boolean;
  /** Whether the token belongs to a bot or to a person. `auto` when left out. */
  readonly account?: AccountSetting;
}

/** Who may start work in a repository: users with write access, but no bots. */
export class WriteAccess {
  readonly account: OwnAccount;
  readonly #options: WriteAccessOptions;
  readonly #bots: ReadonlySet<string>;
  readonly #cache = new Map<number, Cached>();

  constructor(options: WriteAccessOptions) {
    const { forge, acceptOwnUser, account: setting = 'auto' } = options;
    this.account = new OwnAccount(forge, { setting, acceptOwnUser });
    this.#options = options;
    this.#bots = new Set(options.bots.map(fold));
  }

  /** Undefined: the user may. Throws when Gitea does not tell. */
  async refusalOf(giteaId: number, login: string): Promise<RefusalReason | undefined> {
    if (this.#bots.has(fold(login)) || this.#options.forge.isSystemUser(login)) return 'bot';
    const isOwn = async () => fold((await this.#options.forge.getOwnUser())?.login ?? '') === fold(login);
    if (!this.#options.acceptOwnUser && (await isOwn())) return 'own_user';
    if (isUsualBot(login) && !this.#bots.has(`!${fold(login)}`) && !(await isOwn())) return 'bot';
    return REFUSALS[await (await this.#writers(giteaId)).check(login)];
  }

  #writers(giteaId: number): Promise<Writers> {
    const now = this.#options.clock.now();
    const known = this.#cache.get(giteaId);
    if (known !== undefined && !isDue(known.until, now, CACHE_MS)) return known.writers;
    const writers = this.#options.forge
      .repository(giteaId)
      .getWriters()
      .catch((cause: unknown) => {
        this.#cache.delete(giteaId);
        throw cause;
      });
    this.#cache.set(giteaId, { writers, until: now + CACHE_MS });
    return writers;
  }
}

/** Gitea compares logins without case. */
function fold(login: string): string {
  return login.toLowerCase();
}

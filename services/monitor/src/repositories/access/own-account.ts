import { type gitea } from '@whoosh/contracts';
import { type Forge, type User } from '@whoosh/forge';
import { type AccountFacts, classifyAccount, isBotName } from './domain/account.ts';

export type AccountSettings = Pick<AccountFacts, 'setting' | 'acceptOwnUser'>;

const WHOOSH = 'whoosh';

/** The account whose token WHOOSH uses. */
export class OwnAccount {
  readonly #forge: Forge;
  readonly #settings: AccountSettings;
  #known: (User & { readonly account: gitea.GiteaAccount }) | undefined;

  constructor(forge: Forge, settings: AccountSettings) {
    this.#forge = forge;
    this.#settings = settings;
  }

  /** Undefined when the token belongs to a person. */
  async findBot(): Promise<User | undefined> {
    const user = await this.#forge.getOwnUser();
    if (user === undefined) return undefined;
    if (this.#known?.id !== user.id || this.#known.login !== user.login)
      this.#known = { ...user, account: await readAccount(this.#forge, user.login, this.#settings) };
    return this.#known.account.kind === 'bot' ? user : undefined;
  }

  /** The names by which people mention WHOOSH. */
  async names(): Promise<string[]> {
    const bot = await this.findBot();
    return bot === undefined ? [WHOOSH] : [WHOOSH, bot.login];
  }
}

export async function readAccount(
  forge: Forge,
  login: string | undefined,
  settings: AccountSettings,
): Promise<gitea.GiteaAccount> {
  const isOpen = settings.setting === 'auto' && !settings.acceptOwnUser && !isBotName(login ?? WHOOSH);
  return classifyAccount({ ...settings, login, isTokenOnly: isOpen && (await forge.isTokenOnlyUser()) });
}

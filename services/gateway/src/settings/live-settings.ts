/** Joins the settings of the orchestrator and the keys of the gateway, for the routes. */
import { type Bus } from '@whoosh/bus';
import { type Principal, settings } from '@whoosh/contracts';
import { assert } from '@whoosh/stdx';
import { type ProviderKeys } from './provider-keys.ts';

type Name = (typeof settings.NAMES)[number];

export class LiveSettings {
  readonly #bus: Bus;
  readonly #keys: ProviderKeys;

  constructor(bus: Bus, keys: ProviderKeys) {
    this.#bus = bus;
    this.#keys = keys;
  }

  async list(principal: Principal): Promise<settings.Settings> {
    const [plain, keys] = await Promise.all([
      this.#bus.call(settings.listSettings, {}, { principal }),
      this.#bus.call(settings.listKeyChanges, {}, { principal }),
    ]);
    const changes = [...plain.changes, ...keys.changes].toSorted((a, b) => b.at.localeCompare(a.at));
    return {
      items: [...plain.items, ...(await this.#keys.views(keys.change_problem))],
      changes: changes.slice(0, settings.CHANGES_LISTED_MAX),
    };
  }

  /** @param value null resets it */
  async set(name: Name, value: string | null, principal: Principal): Promise<settings.Changed> {
    const { setting, allows_more: allowsMore } = isKey(name)
      ? await this.#setKey(name, value, principal)
      : await this.#bus.call(settings.setSetting, { name, value }, { principal });
    // The change is stored, so it is no failure when the monitor does not answer.
    const resumed = allowsMore
      ? await this.#bus.call(settings.resumeTasks, {}, { principal }).catch(() => undefined)
      : { count: 0 };
    return { ...setting, resumed: resumed?.count ?? null };
  }

  async #setKey(name: settings.KeyName, value: string | null, principal: Principal) {
    await this.#keys.set(name, value, principal);
    const setting = (await this.#keys.views(null)).find((view) => view.name === name);
    assert(setting, 'each key has a view');
    return { setting, allows_more: true };
  }
}

function isKey(name: Name): name is settings.KeyName {
  return settings.KEY_NAMES.some((key) => key === name);
}

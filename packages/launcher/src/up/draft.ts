/** The settings of this start, and the answers that the next start remembers. */
import { randomBytes } from 'node:crypto';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { readIfExists, writePrivateFile } from '@whoosh/servers/files';
import { type Home } from '../home/home.ts';
import { overlay, overridden, type Variables, without, withValues } from './domain/layers.ts';

export type Question = 'agent' | 'repository' | 'access';

interface Answers {
  /** Variables. A secret is the path of a private file. */
  settings: Record<string, string>;
  /** The questions that no plain start asks again. */
  settled: Question[];
  /** The repositories that WHOOSH has yet to add. */
  repositories: string[];
}

const SECRET_PREFIX = 'answer-';

export class Draft {
  readonly answers: Answers;
  /** The settings that flags and answers of this start have set or replaced. */
  readonly changed = new Set<string>();
  readonly #home: Home;
  readonly #warn: (text: string) => void;
  #given: Variables;

  private constructor(home: Home, given: Variables, answers: Answers, warn: (text: string) => void) {
    [this.#home, this.#given, this.answers, this.#warn] = [home, withValues(given), answers, warn];
  }

  /** @param given the environment with the settings file */
  static async open(
    home: Home,
    given: Variables,
    forgets: boolean,
    warn: (text: string) => void,
  ): Promise<Draft> {
    const text = forgets ? undefined : await readIfExists(answersFile(home));
    try {
      const answers = { settings: {}, settled: [], repositories: [], ...JSON.parse(text ?? '{}') } as Answers;
      answers.settings = withPresentSecrets(home, answers.settings);
      return new Draft(home, given, answers, warn);
    } catch {
      throw new Error(`${answersFile(home)} is damaged. \`whoosh up --reconfigure\` replaces it.`);
    }
  }

  get env(): Record<string, string> {
    return overlay(this.answers.settings, this.#given);
  }

  /** The remembered answers that the environment or the settings file replaces. */
  get unusedAnswers(): string[] {
    return overridden(this.answers.settings, this.#given);
  }

  /** An empty value removes a setting. */
  set(values: Variables): void {
    const replaced = overridden(this.#given, values);
    if (replaced.length > 0) {
      this.#warn(
        `This start ignores ${replaced.join(', ')}. Remove it from the environment or from ${this.#home.settingsFile}, or it holds again at the next start.`,
      );
    }
    const before = this.env;
    this.#given = without(this.#given, values);
    this.answers.settings = overlay(this.answers.settings, values);
    for (const name of [...Object.keys(values), ...overridden(before, values)]) this.changed.add(name);
  }

  /** A new value gets a new file, because running services read the old one again when they restart. */
  async setSecret(name: string, value: string): Promise<void> {
    let file = this.answers.settings[`${name}_FILE`];
    if (file === undefined || (await readIfExists(file))?.trim() !== value) {
      const unique = `${this.#secretPrefix}${name.toLowerCase()}-${randomBytes(4).toString('hex')}`;
      file = join(this.#home.directory, 'secrets', unique);
      await writePrivateFile(file, `${value}\n`);
    }
    this.set({ [`${name}_FILE`]: file });
  }

  isSettled(question: Question): boolean {
    return this.answers.settled.includes(question);
  }

  settle(question: Question): void {
    if (!this.isSettled(question)) this.answers.settled.push(question);
  }

  async save(): Promise<void> {
    await writePrivateFile(answersFile(this.#home), `${JSON.stringify(this.answers, undefined, 2)}\n`);
  }

  /** Deletes the files of replaced tokens and keys. Call it when no service uses them. */
  async removeOldSecrets(): Promise<void> {
    const folder = join(this.#home.directory, 'secrets');
    const used = Object.values(this.answers.settings);
    for (const name of await readdir(folder))
      if (name.startsWith(this.#secretPrefix) && !used.some((file) => file.endsWith(`/${name}`)))
        await rm(join(folder, name), { force: true });
  }

  get #secretPrefix(): string {
    return this.#home.isSample ? `sample-${SECRET_PREFIX}` : SECRET_PREFIX;
  }
}

/** The data folder can have moved since the answers were saved, as in a restore on another machine. */
function withPresentSecrets({ directory }: Home, settings: Answers['settings']): Answers['settings'] {
  const own = new RegExp(`^/.*/secrets/((?:sample-)?${SECRET_PREFIX}[^/]+)$`);
  const present = (value: string) =>
    value.replace(own, (_, name: string) => join(directory, 'secrets', name));
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, present(value)]));
}

export function answersFile({ directory, isSample }: Home): string {
  return join(directory, isSample ? 'sample-answers.json' : 'answers.json');
}

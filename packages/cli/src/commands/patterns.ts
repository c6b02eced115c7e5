/** `whoosh repos add` for an organisation or a pattern: a preview first, because labelled issues start paid work. */
import { randomUUID } from 'node:crypto';
import type { organisations, repositories } from '@whoosh/contracts';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { checksText, labelsText, previewText } from '../domain/introduction-text.ts';

export const PATTERNS_PATH = '/api/v1/repository-patterns';

export interface PatternOptions {
  readonly dryRun?: true;
  readonly yes?: true;
  readonly follow?: true;
}

export async function addPattern(context: Context, pattern: string, options: PatternOptions): Promise<void> {
  const { rest, terminal, isJson, print } = context;
  const { items, labels } = await readPreview(context, pattern);
  if (items.length === 0 && !options.follow)
    throw new CliError(
      EXIT.notFound,
      `No repository matches ${pattern}. Give the user of WHOOSH write access to them, for example through a team.`,
    );
  const wanted = items.filter(({ is_added: isAdded, obstacle }) => !isAdded && obstacle === null);
  const preview = [previewText(items), ...(wanted.length > 0 ? [labelsText(labels)] : [])].join('\n');
  if (options.dryRun) return print({ items, labels }, preview);
  const say = (line: string) => (isJson ? terminal.writeError(line) : terminal.write(line));
  say(preview);
  if (wanted.length > 0 && !options.yes) await confirm(context, wanted.length);
  if (options.follow) await rest.send('POST', PATTERNS_PATH, { pattern });
  const results = [];
  for (const { full_name: name } of wanted) {
    try {
      const { id } = await rest.send<repositories.RepositoryView>(
        'POST',
        '/api/v1/repositories',
        { full_name: name },
        randomUUID(),
      );
      const found = await introduce(context, id);
      say(`Added ${name}. ${checksText(found)}`);
      results.push({ full_name: name, error: null, ...found });
    } catch (cause) {
      if (!(cause instanceof CliError)) throw cause;
      say(`Not added: ${name}. ${cause.message}`);
      results.push({ full_name: name, error: cause.message, is_trial_queued: false });
    }
  }
  if (results.some(({ is_trial_queued: isQueued }) => isQueued))
    say('WHOOSH tries the checks of each default branch. `whoosh repos` shows the results.');
  if (options.follow) say(`WHOOSH adds later repositories that match ${pattern} within a minute.`);
  if (isJson) print(results, '');
  const failed = results.filter(({ error }) => error !== null).length;
  if (failed > 0)
    throw new CliError(
      EXIT.failed,
      `${failed} of them are not added. Repeat this command to try them again.`,
    );
}

async function readPreview({ rest }: Context, pattern: string): Promise<Omit<organisations.Preview, 'next'>> {
  const items: organisations.Match[] = [];
  for (let after: string | undefined; ;) {
    const { next, ...page } = await rest.get<organisations.Preview>(`${PATTERNS_PATH}/preview`, {
      pattern,
      after,
    });
    items.push(...page.items);
    if (next === null) return { ...page, items };
    after = next;
  }
}

async function confirm({ terminal }: Context, amount: number): Promise<void> {
  if (!terminal.isInputTerminal)
    throw new CliError(EXIT.usage, 'Nothing is added yet. Repeat this command with --yes.');
  const answer = await terminal.ask(`Add ${amount === 1 ? 'it' : `these ${amount}`}? [y/N] `);
  if (!/^y(?:es)?$/i.test(answer.trim())) throw new CliError(EXIT.failed, 'Nothing is added.');
}

/** The repository is added, so a failure here is only a remark. */
export function introduce({ rest }: Context, id: string): Promise<organisations.Introduction> {
  return rest
    .send<organisations.Introduction>('POST', `/api/v1/repositories/${id}/introduction`, {})
    .catch((cause: unknown) => {
      if (!(cause instanceof CliError)) throw cause;
      return { recognised: [], checks: [], labels: [], is_trial_queued: false, problem: cause.message };
    });
}

export async function unfollow({ rest, print }: Context, pattern: string): Promise<void> {
  const view = await rest.send('DELETE', `${PATTERNS_PATH}?${new URLSearchParams({ pattern }).toString()}`);
  print(view, `WHOOSH adds no further repository for ${pattern}. Those that it has stay.`);
}

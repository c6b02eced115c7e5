/** `whoosh llm check`: asks the language model of the composer, if there is one. */
import type { teams } from '@whoosh/contracts';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { type Context } from '../context.ts';
import { table } from '../domain/table.ts';
import { type Run } from './command.ts';

export function addLanguageModelCommand(program: Command, run: Run): void {
  const model = program
    .command('llm')
    .description('check the language model that analyses tasks, if there is one');
  run(model.command('check').description('ask it about a small task'), check);
}

async function check({ rest, nowMs, print }: Context): Promise<void> {
  // The composer remembers answers, so each question needs a text of its own.
  const title = `Correct a spelling mistake in the README (${new Date(nowMs()).toISOString()})`;
  const { analysis } = await rest.send<{ analysis: teams.TaskAnalysis }>('POST', '/api/v1/teams/analyze', {
    title,
  });
  const steps = analysis.model_steps ?? [];
  if (steps.length === 0) {
    print(
      steps,
      'No step uses a language model: rules analyse the tasks. WHOOSH_COMPOSER_LLM_URL names a model server.',
    );
    return;
  }
  const rows = steps.map(({ step, model, error }) => [step, model, error ?? 'answered']);
  print(steps, table(['step', 'model', 'result'], rows));
  if (steps.some(({ error }) => error !== null))
    throw new CliError(EXIT.failed, 'Rules do the steps without an answer.');
}

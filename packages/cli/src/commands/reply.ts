/** `whoosh task reply`: a message to the agent, as a comment on the issue would be. */
import { randomUUID } from 'node:crypto';
import { type Command } from 'commander';
import { CliError, EXIT } from '../cli-error.ts';
import { nameOf } from '../domain/task-state.ts';
import { findTask } from '../rest/find-entity.ts';
import { type Run } from './command.ts';
import { readBody } from './read-body.ts';

export function addReplyCommand(group: Command, run: Run): void {
  const reply = group
    .command('reply')
    .argument('<issue>')
    .argument('[message]')
    .description('send a message to its agent, also while the agent works')
    .option('--body-file <file>', 'the message, `-` for standard input');
  run<{ bodyFile?: string }>(
    reply,
    async ({ rest, terminal, print }, [issue = '', message], { bodyFile }) => {
      if ((message === undefined) === (bodyFile === undefined))
        throw new CliError(
          EXIT.usage,
          'Give the message either as one argument in quotes, or with --body-file.',
        );
      const body = message ?? (await readBody(terminal, bodyFile, ''));
      if (body.trim() === '') throw new CliError(EXIT.usage, 'The message is empty.');
      const task = await findTask(rest, issue);
      // With the key, a repeated request sends no second message.
      const stored = await rest.send('POST', `/api/v1/tasks/${task.id}/replies`, { body }, randomUUID());
      print(stored, `Stored for the agent. Follow the work with \`whoosh task follow ${nameOf(task)}\`.`);
    },
  );
}

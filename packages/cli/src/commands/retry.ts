import { randomUUID } from 'node:crypto';
import type { tasks } from '@whoosh/contracts';
import { type Command } from 'commander';
import { nameOf } from '../domain/task-state.ts';
import { findTask } from '../rest/find-entity.ts';
import { type Run } from './command.ts';
import { followTask } from './follow-task.ts';

export function addRetryCommand(group: Command, run: Run): void {
  const retry = group
    .command('retry')
    .argument('<issue>')
    .description('start failed, stopped or stuck work again on a new branch; this closes its pull request')
    .option('-f, --follow', 'print what happens, until a person must act');
  run<{ follow?: true }>(retry, async (context, [issue = ''], { follow }) => {
    const { rest, isJson, print } = context;
    const { id, attempt } = await findTask(rest, issue);
    // With the attempt, two people who retry at the same time start only one.
    const task = await rest.send<tasks.TaskView>(
      'POST',
      `/api/v1/tasks/${id}/retry`,
      { attempt },
      randomUUID(),
    );
    const started = `Started attempt ${task.attempt}.`;
    if (!follow) return print(task, `${started} Follow it with \`whoosh task follow ${nameOf(task)}\`.`);
    if (!isJson) print(task, started);
    await followTask(context, id);
  });
}

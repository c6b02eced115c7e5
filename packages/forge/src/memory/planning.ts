import { type Milestones } from '../forge.ts';
import { type Blocker } from '../model.ts';
import { type Context, record, refuse, remote, storedIssue } from './state.ts';

export function memoryBlockers(context: Context) {
  return {
    listBlockers(number: number): Blocker[] {
      const repository = context.open();
      return [...(storedIssue(repository, number).dependencies ?? [])]
        .filter((other) => storedIssue(repository, other).issue.state === 'open')
        .map((other) => ({ repositoryId: repository.facts.id, number: other }));
    },
    addBlocker(number: number, blocker: number): void {
      const { issues } = context.open('write');
      const [blocked, blocking] = [issues[number - 1], issues[blocker - 1]];
      if (blocked === undefined || blocking === undefined) return;
      if (blocking.dependencies?.has(number)) refuse('server_error', 'The issues would block each other.');
      if (blocked.dependencies?.has(blocker)) return;
      (blocked.dependencies ??= new Set()).add(blocker);
      for (const stored of [blocked, blocking]) record(context, stored);
    },
    removeBlocker(number: number, blocker: number): void {
      const repository = context.open('write');
      if (repository.issues[number - 1]?.dependencies?.delete(blocker) !== true) return;
      for (const each of [number, blocker]) record(context, storedIssue(repository, each));
    },
  };
}

export function memoryMilestones(context: Context): Milestones {
  return remote<Milestones>({
    list: () => [...context.open().milestones.values()],
    create(wanted) {
      const { milestones, facts } = context.open('write');
      const id = context.nextId();
      const url = `http://forge.invalid/${facts.fullName}/milestone/${id}`;
      return milestones.getOrInsert(id, { ...wanted, id, url, state: 'open' });
    },
    close(id) {
      const { milestones } = context.open('write');
      const milestone = milestones.get(id);
      if (milestone !== undefined) milestones.set(id, { ...milestone, state: 'closed' });
    },
  });
}

import { expect } from 'vitest';
import { type RunningWhoosh } from '../main-workflow/running-whoosh.ts';
import { Scene } from './scene.ts';

export async function playSchedule(whoosh: RunningWhoosh, kill: () => void): Promise<void> {
  const rules = `upkeep: {schedules: [{name: chore, cron: '* * * * *', task: Do the chore.}]}\n`;
  const scene = await Scene.open(whoosh, 'chores', { '.whoosh.yaml': rules });
  await scene.untilRow('upkeep_runs where true', 50);
  kill();
  const pull = await scene.repository.pullOf(1);
  expect(pull.body).toContain('for the schedule in #1');
  expect([await scene.titles(), await scene.count('upkeep_runs where true')]).toEqual([
    ['Schedule: chore', 'Schedule: chore'],
    1,
  ]);
}

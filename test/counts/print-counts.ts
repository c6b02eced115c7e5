/** `make counts`: prints what one task and one idle minute cost, in detail. */
import { describeCounts, measureCosts } from './task-costs.ts';

const number = (name: string, fallback: number) => Number(process.env[name] ?? fallback);
const tasks = number('TASKS', 4);
const costs = await measureCosts({
  tasks,
  atOnce: number('AT_ONCE', 1),
  idleSeconds: number('IDLE_SECONDS', 15),
});
console.log(`# Per task (${tasks} tasks in ${costs.seconds.toFixed(1)} s)\n${describeCounts(costs.perTask)}`);
console.log(`\n# Per idle minute\n${describeCounts(costs.perIdleSecond, 60)}`);

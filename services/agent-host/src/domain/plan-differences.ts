import { taskPlans } from '@whoosh/contracts';
import { fitList } from './fit-submission.ts';

/** A folder in the plan covers its files. */
export function planDifferences(
  { files }: taskPlans.TaskPlan,
  changed: readonly string[],
): taskPlans.PlanDifferences {
  const covers = (planned: string, path: string) =>
    `${path}/`.startsWith(`${planned.replaceAll(/^\.?\/|\/$/g, '')}/`);
  const fit = (paths: readonly string[]) =>
    fitList(paths, taskPlans.PLAN_FILES_MAX, taskPlans.PLAN_ITEM_CHARACTERS_MAX);
  return {
    unplanned: fit(changed.filter((path) => !files.some((planned) => covers(planned, path)))),
    unchanged: fit(files.filter((planned) => !changed.some((path) => covers(planned, path)))),
  };
}

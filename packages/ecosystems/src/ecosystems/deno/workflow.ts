import { setupAction, type WorkflowFacts } from '../common/workflow.ts';

export const workflow: WorkflowFacts = {
  extension: '.ts',
  programs: /deno/,
  actions: [setupAction(/\/setup-deno@/, 'deno', 'deno-version')],
  image: { name: /^deno$/, program: 'deno' },
  tests: /deno (?:task )?test\S*/,
  publishes: /deno (?:publish|deploy)|deployctl/,
};

/** The steps of a round. This file loads no schema. */

export const WORK_STEPS = [
  'fetching',
  'installing',
  'agent',
  'checks',
  'proof',
  'screenshots',
  'review',
] as const;
export type WorkStep = (typeof WORK_STEPS)[number];

/** What people read about each step. */
export const STEP_WORDS: Readonly<Record<WorkStep, string>> = {
  fetching: 'fetching the repository',
  installing: 'installing',
  agent: 'the agent works',
  checks: 'running the checks',
  proof: 'proving the change with its tests',
  screenshots: 'taking screenshots',
  review: 'reviewing',
};

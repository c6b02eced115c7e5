export const MATRIX_ENTRIES_MAX = 4;

/** Why a part of a workflow is left out. Each clause can follow the word "because". */
export const LEFT_OUT_REASONS = {
  docker: 'it needs Docker, which WHOOSH does not give to tests',
  browser: 'it needs a browser, and WHOOSH takes no such step from a workflow',
  matrix_entry: `WHOOSH runs at most ${MATRIX_ENTRIES_MAX} entries of a matrix, and in one folder only those with the same packages`,
  not_isolated: 'the steps of CI run by themselves only in the sandbox or a container',
  kept_steps: 'the repository keeps the detected steps, with which its checks have passed',
  own_environment: 'it needs an install of its own',
  repaired: 'it cannot run here, and a repair has replaced it',
  secret: 'it needs a secret',
  publishes: 'it deploys, publishes or uploads',
  unknown: 'WHOOSH cannot tell whether it is a quick check that uploads nothing',
  action: 'WHOOSH does not run this action',
  plugin: 'WHOOSH runs no plugins',
  machine: 'it changes the machine, or needs another one',
  container: 'WHOOSH starts no containers, and has no substitute for it',
  download: 'it downloads from a host that is no package registry',
  package: 'WHOOSH knows no such package at conda-forge',
  expression: 'it needs a value that only CI has',
  unreadable: 'WHOOSH cannot read it',
  invalid: 'the file is no valid YAML',
  other_ci: 'WHOOSH reads only the YAML files of Actions, Woodpecker and Drone',
  limit: 'a limit of WHOOSH is reached',
  conflict: 'it does not fit into one checkout with the other jobs',
  overridden: '`.whoosh.yaml` decides this',
  other_folder: 'other files of CI take its place',
  condition: 'it does not run for a change',
  optional: 'its failure does not count in CI',
  repeated: 'WHOOSH runs each check once',
  second_build: 'another job tests this folder with the build tool that WHOOSH installs for',
  matrix: 'WHOOSH takes one version and one system of a matrix',
  no_tests: 'WHOOSH finds no tests in it that it can run',
  after_tests: 'it comes after the tests',
  not_needed: 'the tests do not need it',
} as const;

export type LeftOutReason = keyof typeof LEFT_OUT_REASONS;

import { numberOf, testSeeds } from './seeds.ts';

/** The seed chooses the settings. `SIM_SEEDS=count` and `SIM_FROM=first` select the seeds. */
testSeeds({
  kind: 'drawn',
  first: numberOf('SIM_FROM', 1),
  count: numberOf('SIM_SEEDS', 250),
  committedMin: 5,
});

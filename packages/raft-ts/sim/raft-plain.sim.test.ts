import { numberOf, testSeeds } from './seeds.ts';

/** The default settings with faults. `SIM_PLAIN_SEEDS=count` sets the number of seeds; `make chaos` runs 10,000. */
testSeeds({ kind: 'plain', first: 1, count: numberOf('SIM_PLAIN_SEEDS', 1_000), committedMin: 4 });

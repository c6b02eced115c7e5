/** What the further parts of `.ci/run` start. */
import { listTestFiles, startsOf } from './checkout.ts';

interface Part {
  /** The value of `TEST_SUITE`, where it chooses among the files of the projects. */
  readonly suite?: string;
  /** Projects of vitest. */
  readonly projects: readonly string[];
  /** The programs that it starts besides vitest. */
  readonly files: readonly string[];
}

export const PARTS: Readonly<Record<string, Part>> = {
  'test-slow': { suite: 'slow', projects: ['verifier', 'integration', 'e2e'], files: [] },
  'test-page': { projects: ['page'], files: ['test/page/run.ts'] },
  'test-operations': { suite: 'operations', projects: ['integration', 'e2e'], files: [] },
  'test-containers': { projects: ['swarm'], files: ['test/containers/run.ts'] },
  'test-observability': { projects: ['observability'], files: ['test/observability/run.ts'] },
  'test-k8s': { projects: ['k8s'], files: ['test/k8s/run.ts'] },
  'test-install': { projects: ['install'], files: ['test/install/run.ts'] },
  'test-bench': { projects: [], files: ['test/bench/bench.ts'] },
};

/** Returns each part with the files that its run starts with. */
export async function listParts(root: string): Promise<Map<string, string[]>> {
  const bySuite = new Map<string | undefined, ReturnType<typeof listTestFiles>>();
  const parts = Object.entries(PARTS).map(async ([name, { suite, projects, files }]) => {
    const tests = await bySuite.getOrInsertComputed(suite, () => listTestFiles(root, suite));
    const own = tests.filter(({ project }) => projects.includes(project));
    return [name, [...files, ...own.flatMap(startsOf)]] satisfies [string, string[]];
  });
  return new Map(await Promise.all(parts));
}

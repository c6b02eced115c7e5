import { globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Runner, RUNNERS } from '@whoosh/ecosystems/runners';
import { type Sample } from '@whoosh/ecosystems/sample';
import { ECOSYSTEMS_SOURCE } from '../recorded-output.ts';

export interface FoundSample extends Sample {
  /** Example: `runners/jest`. */
  readonly folder: string;
  /** Example: `runners/jest 1`. */
  readonly title: string;
  /** The path of the recorded runs. */
  readonly recording: string;
  readonly runner: Runner | undefined;
}

const paths = globSync('{ecosystems,runners}/*/sample.ts', { cwd: ECOSYSTEMS_SOURCE }).toSorted();

export const ALL_SAMPLES: readonly FoundSample[] = (await Promise.all(paths.map(loadSamples))).flat();

async function loadSamples(path: string): Promise<FoundSample[]> {
  const { SAMPLES } = (await import(join(ECOSYSTEMS_SOURCE, path))) as { SAMPLES: readonly Sample[] };
  const folder = dirname(path);
  return SAMPLES.map((sample, index) => ({
    ...sample,
    folder,
    title: `${folder} ${index + 1}`,
    recording: join(ECOSYSTEMS_SOURCE, folder, `testdata/sample-${index + 1}.json`),
    runner: findRunner(folder, sample),
  }));
}

/** A runner must know the command of the check, or that of a script among the files. A library has no command, so its folder decides. */
function findRunner(folder: string, { check, base }: Sample): Runner | undefined {
  const own = RUNNERS.find(({ name }) => folder === `runners/${name}`);
  if (own && own.command === undefined) return own;
  return [check, ...Object.values(base)].flatMap((text) =>
    (own ? [own] : RUNNERS).filter(
      ({ command }) => command && new RegExp(String.raw`\b(?:${command.source})\b`).test(text),
    ),
  )[0];
}

/** Keeps in the cache what a server keeps at its monitor: the repairs of the plan, and the results of base commits. */
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { planChoices } from '@whoosh/contracts';
import { type PipelineOptions } from '../pipeline/pipeline.ts';

export function localStores(folder: string, isIsolated: boolean): Pick<PipelineOptions, 'store' | 'choices'> {
  const read = (name: string) => readFile(join(folder, name), 'utf8').catch(() => null);
  const write = async (name: string, text: string): Promise<void> => {
    const path = join(folder, name);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await writeFile(`${path}.${process.pid}`, text);
    await rename(`${path}.${process.pid}`, path);
  };
  const readChoice = (name: string) =>
    read(name)
      .then((text) => planChoices.StoredChoice.parse(JSON.parse(text ?? '')))
      .catch(() => null);
  return {
    store: {
      isOnlyForBases: true,
      read: ({ commit, digest }) => read(`${commit}-${digest}`),
      write: ({ commit, digest }, result) => write(`${commit}-${digest}`, result),
    },
    choices: {
      isIsolated,
      read: async (digest) => (await readChoice(digest)) ?? (await readChoice('newest')),
      write: (stored) =>
        Promise.all([stored.digest, 'newest'].map((name) => write(name, JSON.stringify(stored)))),
    },
  };
}

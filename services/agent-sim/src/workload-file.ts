import { fileURLToPath } from 'node:url';
import { ConfigError, readTextFile } from '@whoosh/lifecycle/config';
import { readYaml } from '@whoosh/yaml-files';
import { Workload } from './domain/workload.ts';
import { workloadProblems } from './domain/workload-problems.ts';

const DEFAULT_WORKLOAD = fileURLToPath(new URL('../workloads/default.yaml', import.meta.url));
const WORKLOAD_CHARACTERS_MAX = 64 * 1024;

/** Reads a workload. An error names the key, its line and column, and a valid value. */
export function readWorkload(path = DEFAULT_WORKLOAD): Promise<Workload> {
  return Promise.try(() => parseWorkload(readTextFile(path), path));
}

/** @param file name of the file in error messages */
export function parseWorkload(text: string, file: string): Workload {
  const options = { charactersMax: WORKLOAD_CHARACTERS_MAX, explain: workloadProblems };
  const { value, problems } = readYaml(text, Workload, options);
  if (value !== undefined) return value;
  throw new ConfigError(problems.map(({ line, column, message }) => `${file}:${line}:${column}: ${message}`));
}

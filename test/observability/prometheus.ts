import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { freePort, OwnedProcess, repositoryRoot } from '@whoosh/servers';
import { until } from '@whoosh/testkit';

export const PROMETHEUS_FOLDER = join(repositoryRoot, 'deploy/prometheus');
const REQUEST_TIMEOUT_MS = 10_000;

export interface Series {
  readonly metric: Readonly<Record<string, string>>;
  readonly value: readonly [number, string];
}

/** A real Prometheus with a configuration that WHOOSH writes. Only the intervals differ. */
export class Prometheus implements AsyncDisposable {
  readonly #base: string;
  readonly #process: OwnedProcess;
  readonly #directory: string;

  private constructor(base: string, process: OwnedProcess, directory: string) {
    this.#base = base;
    this.#process = process;
    this.#directory = directory;
  }

  /** `runDirectory` is the folder of the dev run. */
  static async start(runDirectory: string): Promise<Prometheus> {
    return await Prometheus.withConfig(await readFile(join(runDirectory, 'prometheus.yml'), 'utf8'));
  }

  /** Adds our alerts to a configuration, such as the one that `whoosh prometheus` prints. */
  static async withConfig(text: string): Promise<Prometheus> {
    const directory = await mkdtemp(join(tmpdir(), 'whoosh-prometheus-'));
    const address = `127.0.0.1:${await freePort()}`;
    const file = join(directory, 'prometheus.yml');
    const config = {
      ...(parse(text.replaceAll('interval: 15s', 'interval: 3s')) as object),
      rule_files: [join(PROMETHEUS_FOLDER, 'alerts.yml')],
    };
    await writeFile(
      file,
      stringify({ ...config, global: { scrape_interval: '1s', evaluation_interval: '1s' } }),
    );
    let output = '';
    const process = await OwnedProcess.start({
      file: 'prometheus',
      args: [
        `--config.file=${file}`,
        `--storage.tsdb.path=${join(directory, 'data')}`,
        `--web.listen-address=${address}`,
      ],
      onOutput: (chunk) => (output = (output + chunk.toString()).slice(-2_000)),
    });
    const prometheus = new Prometheus(`http://${address}`, process, directory);
    const isReady = async () =>
      (await fetch(`http://${address}/-/ready`).catch(() => undefined))?.ok === true;
    await until(isReady, { timeoutMs: 30_000, describe: () => `Prometheus is ready: ${output}` });
    return prometheus;
  }

  /** The present result of a query. A single number becomes a series without labels. */
  async query(query: string): Promise<readonly Series[]> {
    const path = `/api/v1/query?${new URLSearchParams({ query }).toString()}`;
    const { resultType, result } = await this.get<{ resultType: string; result: unknown }>(path);
    if (resultType === 'scalar') return [{ metric: {}, value: result as Series['value'] }];
    return result as readonly Series[];
  }

  /** The names of all metrics that a service exports, also of those without a value yet. */
  async metricNames(): Promise<ReadonlySet<string>> {
    return new Set(Object.keys(await this.get<Record<string, unknown>>('/api/v1/metadata')));
  }

  /** What `promtool check metrics` says about all targets. */
  async lintTargets(token: string): Promise<string[]> {
    const { activeTargets } = await this.get<{ activeTargets: { scrapeUrl: string }[] }>('/api/v1/targets');
    const findings: string[] = [];
    for (const { scrapeUrl } of activeTargets) {
      const response = await fetch(scrapeUrl, { headers: { authorization: `Bearer ${token}` } });
      const { stdout, stderr } = spawnSync('promtool', ['check', 'metrics'], {
        input: await response.text(),
        encoding: 'utf8',
      });
      findings.push(...`${stdout}${stderr}`.split('\n').filter(Boolean));
    }
    return findings;
  }

  async get<Data>(path: string): Promise<Data> {
    const response = await fetch(`${this.#base}${path}`, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    const answer = (await response.json()) as { status: string; data: Data; error?: string };
    if (answer.status !== 'success') throw new Error(`${path}: ${answer.error}`);
    return answer.data;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.stop();
    await rm(this.#directory, { recursive: true, force: true });
  }
}

import { OwnedProcess, type OwnedProcessOptions } from '@whoosh/servers';
import { until } from '@whoosh/testkit';

const WAIT_MS = 90_000;
const SHOWN_CHARACTERS = 1_500;

export interface Program {
  readonly process: OwnedProcess;
  readonly output: () => string;
}

/** Programs that end together. A wait that fails shows their last output. */
export class ProgramGroup implements AsyncDisposable {
  readonly #programs = new Map<Program, string>();

  async start(name: string, options: OwnedProcessOptions): Promise<Program> {
    let output = '';
    const process = await OwnedProcess.start({
      env: {},
      ...options,
      stopSignal: 'SIGKILL',
      onOutput: (chunk) => (output += chunk.toString()),
    });
    const program = { process, output: () => output };
    this.#programs.set(program, name);
    return program;
  }

  until<T>(what: string, predicate: () => Promise<T>): Promise<Exclude<T, undefined | null | false>> {
    const outputs = () =>
      [...this.#programs].map(([{ output }, name]) => `${name}: ${output().slice(-SHOWN_CHARACTERS)}`);
    const describe = () => [what, ...outputs()].join('\n\n');
    return until(predicate, { timeoutMs: WAIT_MS, everyMs: 300, describe });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#programs.keys()].map(({ process }) => process.stop()));
  }
}

/**
 * A machine on this computer: a program with its own network, host name, processes and mounts. The kernel ends all of them with the first
 * process, as a loss of power does. Only the files on the disk stay.
 */
import { readFile } from 'node:fs/promises';
import { OwnedProcess, repositoryRoot } from '@whoosh/servers';
import { until } from '@whoosh/testkit';
import { type Network } from './network.ts';

const NAMESPACES = ['--net', '--uts', '--ipc', '--pid', '--mount-proc'];
const OUTPUT_KEPT_BYTES = 4_000;

/** The shell stays the first process, because it also collects the exit codes of orphans. */
const START = `
hostname "$1"
mount -t tmpfs tmpfs /run
export TMPDIR=/run
ip link set lo up
until ip link set eth0 up 2>/dev/null; do sleep 0.1; done
ip address add "$2" dev eth0
shift 2
"$@"
exit`;

export interface MachineOptions {
  readonly network: Network;
  readonly name: string;
  readonly address: string;
  /** The program that the machine starts, with its arguments. */
  readonly command: readonly string[];
}

export class Machine implements AsyncDisposable {
  readonly name: string;
  readonly address: string;
  readonly #options: MachineOptions;
  #process: OwnedProcess | undefined;
  #output = '';

  constructor(options: MachineOptions) {
    ({ name: this.name, address: this.address } = options);
    this.#options = options;
  }

  /** The end of what its program has printed. */
  get output(): string {
    return this.#output;
  }

  async start(): Promise<void> {
    const { network, name, address, command } = this.#options;
    const shell = ['sh', '-c', START, 'start', name, `${address}/24`];
    this.#process = await OwnedProcess.start({
      file: 'unshare',
      args: [...NAMESPACES, '--fork', '--kill-child', ...shell, ...command],
      stopSignal: 'SIGKILL',
      onOutput: (chunk) => void (this.#output = (this.#output + chunk.toString()).slice(-OUTPUT_KEPT_BYTES)),
    });
    await network.connect(name, this.#process.pid);
  }

  /** Makes a command run in the machine. */
  async inside(...command: readonly string[]): Promise<[file: string, args: string[]]> {
    const { pid } = this.#process ?? {};
    const children = await until(async () => await readFile(`/proc/${pid}/task/${pid}/children`, 'utf8'));
    const namespaces = ['--net', '--uts', '--ipc', '--pid', '--mount'];
    return ['nsenter', ['--target', children.trim(), ...namespaces, `--wd=${repositoryRoot}`, ...command]];
  }

  /** First the network, so that no other machine receives a farewell. */
  async lose(): Promise<void> {
    await this.#options.network.disconnect(this.name);
    await this.#process?.stop();
    this.#process = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process?.stop();
  }
}

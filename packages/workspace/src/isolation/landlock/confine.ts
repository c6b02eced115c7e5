/** Restricts this process with Landlock, and becomes the given command. See https://docs.kernel.org/userspace-api/landlock.html */
import { spawn } from 'node:child_process';
import { dlopen } from 'node:ffi';
import { closeSync, fstatSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { type Confinement, REAPER } from './confinement.ts';

/** The numbers of these system calls are the same on all processors. */
const CALLS = { create: 444n, addRule: 445n, restrict: 446n };
/** From Linux 6.12. An earlier one cannot limit signals. */
const VERSION_MIN = 6;
const ASK_VERSION = 1n;
const RULE_FOR_PATH = 1n;
const SIGNALS_AND_ABSTRACT_SOCKETS = 0b11n;
const RIGHTS = { list: 0b1000n, read: 0b1101n, all: 0xff_ffn, ofFiles: 0xc0_07n };
const O_PATH = 0o10_000_000;
const PR_SET_NO_NEW_PRIVS = 38;

const { syscall, prctl } = dlopen(null, {
  syscall: { arguments: ['int64', 'pointer', 'pointer', 'pointer', 'pointer'], return: 'int64' },
  prctl: { arguments: ['int32', 'uint64', 'uint64', 'uint64', 'uint64'], return: 'int32' },
}).functions;

function call(name: keyof typeof CALLS, ...args: (bigint | BigUint64Array)[]): bigint {
  const [first = 0n, second = 0n, third = 0n] = args;
  const result = syscall(CALLS[name], first, second, third, 0n);
  if (result < 0n) throw new Error(`Landlock has refused the call \`${name}\`.`);
  return result;
}

function allow(ruleset: bigint, path: string, rights: bigint): void {
  let file: number;
  try {
    file = openSync(path, O_PATH);
  } catch {
    return;
  }
  const rule = [fstatSync(file).isDirectory() ? rights : rights & RIGHTS.ofFiles, BigInt(file)];
  call('addRule', ruleset, RULE_FOR_PATH, BigUint64Array.from(rule));
  closeSync(file);
}

function maySignal(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (cause) {
    return (cause as NodeJS.ErrnoException).code !== 'EPERM';
  }
}

function confine({ readable, writable, command }: Confinement): void {
  if (syscall(CALLS.create, 0n, 0n, ASK_VERSION, 0n) < VERSION_MIN)
    throw new Error('This node needs Linux 6.12 or later, with Landlock turned on.');
  // When the container lacks memory, the kernel kills a process of a sandbox before the verifier.
  writeFileSync('/proc/self/oom_score_adj', '1000');
  const handled = BigUint64Array.of(RIGHTS.all, 0n, SIGNALS_AND_ABSTRACT_SOCKETS);
  const ruleset = call('create', handled, BigInt(handled.byteLength));
  // Programs list the folders above their own, for example to find their settings.
  allow(ruleset, '/', RIGHTS.list);
  for (const path of readable) allow(ruleset, path, RIGHTS.read);
  for (const path of writable) allow(ruleset, path, RIGHTS.all);
  prctl(PR_SET_NO_NEW_PRIVS, 1n, 0n, 0n, 0n);

  // Each restriction makes a domain within the last one. Signals go only inwards, so `kill -1` reaches exactly this sandbox.
  call('restrict', ruleset);
  if (maySignal(process.ppid)) throw new Error('Landlock does not limit signals.');
  const script = `read -r _; kill -s KILL -- -1; printf ${REAPER.finished}`;
  const { descriptor } = REAPER;
  const { pid } = spawn('/bin/sh', ['-c', script], { detached: true, stdio: [descriptor, descriptor] });
  if (pid === undefined) throw new Error('/bin/sh did not start.');
  writeSync(descriptor, REAPER.started);
  closeSync(descriptor);
  call('restrict', ruleset);
  // Only this thread is restricted. The others end here.
  process.execve?.(command[0], command, {});
}

try {
  confine(JSON.parse(process.argv[2] ?? '') as Confinement);
} catch (cause) {
  writeSync(process.stderr.fd, `${(cause as Error).message}\n`);
}
process.exit(1);

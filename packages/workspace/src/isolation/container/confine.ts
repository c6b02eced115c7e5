/**
 * Restricts this process with Landlock, and becomes the given command. Without an argument, it prints the ABI of the kernel.
 * See https://docs.kernel.org/userspace-api/landlock.html
 */
import { spawn } from 'node:child_process';
import { dlopen } from 'node:ffi';
import { closeSync, fstatSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { type Confinement, REAPER } from './confinement.ts';

/** The numbers of these system calls are the same on all processors. */
const CALLS = { create: 444n, addRule: 445n, restrict: 446n };
const ASK_VERSION = 1n;
const RULE_FOR_PATH = 1n;
const SIGNALS_AND_ABSTRACT_SOCKETS = 0b11n;
const RIGHTS = { list: 0b1000n, read: 0b1101n, ofFiles: 0xc0_07n };
/** A kernel refuses the rights that its ABI lacks: truncation before 3, and the control of devices before 5. */
const allRights = (abi: number): bigint => (abi >= 5 ? 0xff_ffn : abi >= 3 ? 0x7f_ffn : 0x3f_ffn);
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

function confine({ abi, limitsSignals, readable, writable, command }: Confinement): void {
  // When the container lacks memory, the kernel kills a process of a sandbox before the verifier.
  writeFileSync('/proc/self/oom_score_adj', '1000');
  const handled = BigUint64Array.of(allRights(abi), 0n, limitsSignals ? SIGNALS_AND_ABSTRACT_SOCKETS : 0n);
  const ruleset = call('create', handled, BigInt(handled.byteLength));
  // Programs list the folders above their own, for example to find their settings.
  allow(ruleset, '/', RIGHTS.list);
  for (const path of readable) allow(ruleset, path, RIGHTS.read);
  for (const path of writable) allow(ruleset, path, allRights(abi));
  prctl(PR_SET_NO_NEW_PRIVS, 1n, 0n, 0n, 0n);
  if (limitsSignals) startReaper(ruleset);
  call('restrict', ruleset);
  // Only this thread is restricted. The others end here.
  process.execve?.(command[0], command, {});
}

/** Each restriction makes a domain within the last one. Signals go only inwards, so `kill -1` reaches exactly this sandbox. */
function startReaper(ruleset: bigint): void {
  call('restrict', ruleset);
  if (maySignal(process.ppid)) throw new Error('Landlock does not limit signals.');
  const script = `read -r _; kill -s KILL -- -1; printf ${REAPER.finished}`;
  const { descriptor } = REAPER;
  const { pid } = spawn('/bin/sh', ['-c', script], { detached: true, stdio: [descriptor, descriptor] });
  if (pid === undefined) throw new Error('/bin/sh did not start.');
  writeSync(descriptor, REAPER.started);
  closeSync(descriptor);
}

const [, , argument] = process.argv;
try {
  if (argument === undefined) {
    writeSync(process.stdout.fd, String(syscall(CALLS.create, 0n, 0n, ASK_VERSION, 0n)));
    process.exit(0);
  }
  confine(JSON.parse(argument) as Confinement);
} catch (cause) {
  writeSync(process.stderr.fd, `${(cause as Error).message}\n`);
}
process.exit(1);

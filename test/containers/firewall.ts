/** Docker adds rules to the firewall and leaves them there. This restores those of before. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';

const run = promisify(execFile);
const TABLES = ['filter', 'nat', 'mangle', 'raw'];

export interface SavedFirewall {
  restore(): Promise<void>;
}

export async function savedFirewall(): Promise<SavedFirewall> {
  const { stdout: rules } = await run('iptables-save');
  return {
    async restore() {
      // A restore changes only the tables that were there before. Docker may have created others.
      for (const table of TABLES.filter((name) => !rules.includes(`*${name}\n`))) {
        for (const what of ['-F', '-X']) await run('iptables', ['-t', table, what]).catch(() => undefined);
      }
      const child = spawn('iptables-restore', { stdio: ['pipe', 'ignore', 'inherit'] });
      child.stdin.end(rules);
      const [code] = (await once(child, 'exit')) as [number | null];
      if (code !== 0) throw new Error(`iptables-restore ended with code ${code}`);
    },
  };
}

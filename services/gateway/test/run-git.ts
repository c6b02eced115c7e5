import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';

export interface GitResult {
  readonly code: number;
  readonly output: string;
}

/** Runs git with the settings in `home` only, and with a password for every server. */
export function gitAt(home: string) {
  return async (cwd: string, password: string, ...words: string[]): Promise<GitResult> => {
    const settings = [
      `http.extraHeader=Authorization: Basic ${btoa(`agent:${password}`)}`,
      'user.name=a',
      'user.email=a@example.com',
    ];
    const program = spawn('git', [...settings.flatMap((each) => ['-c', each]), ...words], {
      cwd,
      env: { PATH: process.env['PATH'], HOME: home, GIT_TERMINAL_PROMPT: '0', GIT_CONFIG_NOSYSTEM: '1' },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    const closed = once(program, 'close') as Promise<[number]>;
    const [output, errors, [code]] = await Promise.all([text(program.stdout), text(program.stderr), closed]);
    return { code, output: output + errors };
  };
}

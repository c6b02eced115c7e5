/** `whoosh skill`: prints the instructions for a coding agent that works in a checkout on this machine. */
import { readFile } from 'node:fs/promises';
import { printOnStdout } from '@whoosh/servers/messages';

const SKILL = new URL('../../skills/whoosh-prove/SKILL.md', import.meta.url);

export async function skill(): Promise<void> {
  printOnStdout((await readFile(SKILL, 'utf8')).trimEnd());
}

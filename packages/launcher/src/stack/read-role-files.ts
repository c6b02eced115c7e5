import { readFile } from 'node:fs/promises';
import { parse } from 'yaml';

/** The roles of several files in one text. The council service checks them. */
export async function readRoleFiles(list: string): Promise<string> {
  const files = list.split(',').map((file) => file.trim());
  const texts = await Promise.all(files.filter(Boolean).map((file) => readFile(file, 'utf8')));
  return JSON.stringify({ roles: texts.flatMap((text) => (parse(text) as { roles: unknown[] }).roles) });
}

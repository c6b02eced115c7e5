/** The files of a project plan in a checkout. No link is followed, because it could lead to a secret or out of the checkout. */
import { isUtf8 } from 'node:buffer';
import { dirname, join } from 'node:path';
import { councils } from '@whoosh/contracts';
import { isCacheFile } from '@whoosh/ecosystems';
import {
  type Documents,
  FILE_NAMES,
  planFiles,
  type Problem,
  readGateTests,
  TEST_FILES_MAX,
  TESTS_FOLDER,
  writeGateTests,
} from '@whoosh/repository-rules/plans';
import { decodeFile, encodingOf } from '@whoosh/stdx';
import { type Files } from '@whoosh/workspace/isolation';
import { type ArtifactKind, fileOf } from './domain/documents.ts';

/** Replaces the project plan in a checkout in which no agent has worked. Other files of the folder stay. */
export async function writePlan(
  files: Files,
  checkout: string,
  folder: string,
  documents: Documents,
): Promise<void> {
  let parent = checkout;
  for (const name of folder.split('/')) {
    parent = join(parent, name);
    if ((await files.status(parent))?.kind === 'folder') continue;
    await files.remove(parent);
    await files.makeFolder(parent);
  }
  for (const name of [...Object.values(FILE_NAMES).flat(), TESTS_FOLDER])
    await files.remove(join(parent, name));
  for (const kind of councils.ARTIFACT_KINDS) {
    for (const [at, file] of planFiles(folder, { [kind]: documents[kind] }).entries()) {
      const path = join(checkout, at === 0 ? fileOf(folder, kind) : file.path);
      await files.write(path, file.content, { flag: 'wx' });
    }
  }
}

export interface WrittenPlan {
  /** The documents have the form of artifacts: the gate tests contain their files. A document that is missing, empty, too large or a link is undefined. */
  readonly documents: Documents;
  /** The files of the tests that are not part of their artifact. */
  readonly leftOut: readonly Problem[];
}

export async function readWrittenPlan(
  files: Files,
  checkout: string,
  folder: string,
  kinds: readonly ArtifactKind[] = councils.ARTIFACT_KINDS,
): Promise<WrittenPlan> {
  const root = join((await files.realPath(checkout)) ?? checkout, folder);
  const documents: Partial<Record<ArtifactKind, string>> = {};
  for (const kind of kinds) {
    for (const name of FILE_NAMES[kind]) {
      const text = decode(await readPlain(files, join(root, name)));
      if (text.trim() !== '') documents[kind] ??= text;
    }
  }
  const { value, problems } = readGateTests(documents.gate_tests);
  if (!value.isExecutable || problems.length > 0) return { documents, leftOut: [] };
  const { texts, leftOut } = await readTestFiles(files, join(root, TESTS_FOLDER));
  if (Object.keys(texts).length > 0)
    documents.gate_tests = writeGateTests(value.tests, { ...value.files, ...texts });
  return { documents, leftOut: leftOut.map((text) => ({ kind: 'gate_tests', text })) };
}

async function readTestFiles(
  files: Files,
  root: string,
): Promise<{ texts: Record<string, string>; leftOut: string[] }> {
  const names = (await listFiles(files, root, '')).filter((name) => !isCacheFile(name)).toSorted();
  const texts = new Map<string, string>();
  const leftOut: string[] = [];
  for (const name of names.slice(0, TEST_FILES_MAX)) {
    const bytes = await readPlain(files, join(root, name));
    const shown = JSON.stringify(`${TESTS_FOLDER}/${name}`);
    if (bytes === undefined) leftOut.push(`${shown} is left out, because it is a link or too large.`);
    else if (!isUtf8(bytes) || bytes.includes(0))
      leftOut.push(`${shown} is left out, because it is no text in UTF-8. Let the test create it.`);
    else texts.set(name, bytes.toString());
  }
  if (names.length > TEST_FILES_MAX)
    leftOut.push(
      `${names.length - TEST_FILES_MAX} files are left out, because the limit is ${TEST_FILES_MAX}.`,
    );
  return { texts: Object.fromEntries(texts), leftOut };
}

async function listFiles(files: Files, root: string, folder: string): Promise<string[]> {
  const names: string[] = [];
  for (const { name, kind } of await files.list(join(root, folder)))
    names.push(
      ...(kind === 'folder' ? await listFiles(files, root, join(folder, name)) : [join(folder, name)]),
    );
  return names;
}

async function readPlain(files: Files, path: string): Promise<Buffer | undefined> {
  if ((await files.realPath(dirname(path))) !== dirname(path)) return undefined;
  return await files.readOwn(path, councils.ARTIFACT_BYTES_MAX).catch(() => undefined);
}

/** Text in UTF-8 keeps its byte order mark and its line ends, so that an unchanged document makes no diff. */
function decode(bytes: Buffer | undefined): string {
  if (bytes === undefined) return '';
  return (encodingOf(bytes) === 'utf-8' ? bytes.toString() : decodeFile(bytes)).replaceAll('\0', '');
}

/** Git's trees and blobs, by their hashes. */
import * as z from 'zod';
import { listOf } from './documents.ts';
import { recover } from './http/errors.ts';
import { type RepositoryScope } from './scope.ts';

const TREE_PAGES_MAX = 20;
/** In base64. */
const BLOB_BYTES_MAX = 2 * 1_048_576;

const EntryDocument = z.object({ path: z.string(), type: z.string(), mode: z.string(), sha: z.string() });
export type TreeEntry = z.infer<typeof EntryDocument>;
const TreeDocument = z.object({ tree: listOf(EntryDocument), total_count: z.number() });

/**
 * The entries of one folder by their names. Undefined when it has too many.
 * @param sha of a tree or a commit
 * @param isRecursive also those of all folders below it, by their paths
 */
export async function readTree(
  scope: RepositoryScope,
  sha: string,
  isRecursive = false,
): Promise<Map<string, TreeEntry> | undefined> {
  const entries = new Map<string, TreeEntry>();
  for (let page = 1; page <= TREE_PAGES_MAX; page++) {
    const { tree, total_count: total } = await scope.api.get(
      await scope.path(`git/trees/${sha}?page=${page}${isRecursive ? '&recursive=true' : ''}`),
      TreeDocument,
    );
    for (const entry of tree) entries.set(entry.path, entry);
    if (tree.length === 0 || entries.size >= total) return entries;
  }
  return undefined;
}

/** Undefined when the file is too large. */
export async function readBlob(scope: RepositoryScope, sha: string): Promise<Buffer | undefined> {
  const blob = await scope.api
    .with({ bytesMax: BLOB_BYTES_MAX })
    .get(await scope.path(`git/blobs/${sha}`), z.object({ content: z.string().nullish(), size: z.number() }))
    .catch(recover(undefined, 'too_large'));
  const bytes = Buffer.from(blob?.content ?? '', 'base64');
  // Gitea leaves out the content of a large file.
  return bytes.length === blob?.size ? bytes : undefined;
}

/** The batch API of Git LFS (git-lfs, docs/api/batch.md), as the relay offers it. */
import * as z from 'zod';

const GIB = 1024 ** 3;
/** The size of one file. */
export const LFS_BYTES_MAX = { upload: 2 * GIB, download: 10 * GIB } as const;
/** Git LFS asks for 100 at a time. */
export const LFS_BATCH_OBJECTS_MAX = 1_000;

export const Oid = z.string().regex(/^[0-9a-f]{64}$/, 'must be a SHA-256 digest');
export const LfsObject = z.object({ oid: Oid, size: z.int().min(0) });

export const BatchRequest = z.object({
  operation: z.enum(['download', 'upload']),
  objects: z.array(LfsObject).max(LFS_BATCH_OBJECTS_MAX),
});
type Operation = z.infer<typeof BatchRequest>['operation'];

export const BatchReply = z.object({
  objects: z
    .array(
      LfsObject.extend({
        error: z.object({ code: z.int(), message: z.string() }).nullish(),
      }),
    )
    .nullish(),
});

export function tooLarge(operation: Operation): string {
  return `WHOOSH lets an agent ${operation} at most ${LFS_BYTES_MAX[operation] / GIB} GiB in one file of Git LFS.`;
}

/**
 * Builds the answer for the agent. It takes no address and no header from the forge's answer: those contain the token of WHOOSH, or
 * lead to a storage that the agent cannot reach.
 *
 * @param reply of the forge to the operation `download`, which tells the files that the repository has
 * @param lfsUrl the relay's address of the repository, up to `info/lfs`
 */
export function relayedBatch(operation: Operation, reply: z.infer<typeof BatchReply>, lfsUrl: string) {
  return {
    transfer: 'basic',
    objects: (reply.objects ?? []).map(({ oid, size, error }) => {
      const isUpload = operation === 'upload';
      if (error && !(isUpload && error.code === 404)) return { oid, size, error };
      if (isUpload && !error) return { oid, size };
      if (size > LFS_BYTES_MAX[operation])
        return { oid, size, error: { code: 422, message: tooLarge(operation) } };
      const href = `${lfsUrl}/objects/${oid}`;
      const upload = { upload: { href: `${href}/${size}` }, verify: { href: `${lfsUrl}/verify` } };
      return { oid, size, actions: isUpload ? upload : { download: { href } } };
    }),
  };
}

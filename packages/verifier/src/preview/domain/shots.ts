/** What the verifier and its camera exchange. */
import { type previews } from '@whoosh/contracts';
import * as z from 'zod';

export interface CameraRequest {
  readonly program: string;
  readonly flags: readonly string[];
  readonly port: number;
  /** A larger PNG becomes a JPEG. */
  readonly bytesMax: number;
  /** The index of a shot is the name of its file. */
  readonly shots: readonly { readonly path: string; readonly device: previews.Device }[];
}

/** The application shares the camera's sandbox, so the result is validated. */
export const Shot = z.object({
  /** 0 without an answer. */
  status: z.int(),
  errors: z.array(z.string()),
  blocked: z.array(z.string()),
  isCut: z.boolean().optional(),
  /** Why there is no picture. */
  failure: z.string().optional(),
});
export type Shot = z.infer<typeof Shot>;

export type TakenShot = Shot & CameraRequest['shots'][number] & { readonly content?: Uint8Array | undefined };

/** With a problem, there are no shots. */
export interface CommitPictures {
  readonly shots: readonly TakenShot[];
  readonly problem?: previews.Problem;
}

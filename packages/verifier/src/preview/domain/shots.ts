/** What the verifier and its camera exchange. */
import { type previews } from '@whoosh/contracts';
import * as z from 'zod';

export interface Login {
  readonly page: string;
  readonly user?: string | number | undefined;
  readonly password: string | number;
}

export interface CameraRequest {
  readonly program: string;
  readonly flags: readonly string[];
  readonly port: number;
  /** Whether pages may call the other ports of loopback, as for an API. */
  readonly opensAllPorts: boolean;
  /** Without it, no file of another host is loaded. */
  readonly proxy?: string | undefined;
  readonly login?: Login | undefined;
  /** A larger PNG gets a JPEG beside it. */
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
  unreachable: z.array(z.string()).optional(),
  missingStyles: z.array(z.string()).optional(),
  /** Whether a script or data of another host is missing. */
  lacksCode: z.boolean().optional(),
  /** The path and query at which the browser has ended. */
  address: z.string().optional(),
  shows: z.enum(['nothing', 'build_error', 'password_field', 'content']).optional(),
  isSignedOut: z.boolean().optional(),
  isCut: z.boolean().optional(),
  /** Why there is no screenshot. */
  failure: z.string().optional(),
});
export type Shot = z.infer<typeof Shot>;

export const CameraResult = z.object({
  shots: z.array(Shot),
  /** Why the login has failed, and the text of the page. */
  login: z.object({ text: z.string(), page: z.string() }).optional(),
});
export type CameraResult = z.infer<typeof CameraResult>;

export type TakenShot = Shot &
  CameraRequest['shots'][number] & {
    readonly png?: Uint8Array | undefined;
    /** The PNG, or a JPEG when that is too large for an upload. */
    readonly content?: Uint8Array | undefined;
  };

/** With a problem, there are no shots. */
export interface CommitPictures {
  readonly shots: readonly TakenShot[];
  readonly problem?: previews.Problem;
}

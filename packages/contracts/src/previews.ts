/** The pictures that the agent host takes of a running application. */
import * as z from 'zod';
import { Screenshot } from './proof.ts';
import { text } from './text.ts';

export const PAGES_MAX = 4;
export const ITEMS_MAX = 10;
export const TEXT_CHARACTERS_MAX = 300;
export const OUTPUT_CHARACTERS_MAX = 2_000;
export const DEVICES = ['desktop', 'phone'] as const;
export type Device = (typeof DEVICES)[number];

const Line = text(TEXT_CHARACTERS_MAX);
const Lines = z.array(Line).max(ITEMS_MAX);
const Commit = z.string().regex(/^(?:[0-9a-f]{40}|[0-9a-f]{64})$/);

/** A browser reads `//host` and `/\host` as another server. */
export const PagePath = Line.regex(/^\/(?![/\\])\S*$/, 'write a path without blanks, such as `/cart`');

const Problem = z.object({ text: Line, output: text(OUTPUT_CHARACTERS_MAX).optional() });
export type Problem = z.infer<typeof Problem>;

const View = z.object({
  desktop: Screenshot.shape.id.optional(),
  phone: Screenshot.shape.id.optional(),
  problem: Line.optional(),
  is_cut: z.boolean().optional().describe('The page continues below a picture'),
});
export type View = z.infer<typeof View>;

const Page = z.object({
  path: Line,
  after: View,
  before: View.optional(),
  errors: Lines.describe('The errors of the console, without those that `before` has too'),
});
export type Page = z.infer<typeof Page>;

export const Preview = z.object({
  commit: Commit,
  base: Commit.optional().describe('Missing when nothing is compared'),
  problem: Problem.optional().describe('Why there are no pictures'),
  base_problem: Problem.optional().describe('Why there are none of the base'),
  pages: z.array(Page).max(PAGES_MAX),
  left_out: Lines.optional().describe('Named pages that are no paths, or exceed the limit'),
  blocked: Lines.optional().describe('Other servers, which the pages have requested in vain'),
});
export type Preview = z.infer<typeof Preview>;

export interface Picture {
  readonly id: string;
  readonly path: string;
  readonly side: 'before' | 'after';
  readonly device: Device;
}

export function listPictures(preview: Preview | undefined): Picture[] {
  return (preview?.pages ?? []).flatMap((page) =>
    DEVICES.flatMap((device) =>
      (['before', 'after'] as const).flatMap((side) => {
        const id = page[side]?.[device];
        return id === undefined ? [] : [{ id, path: page.path, side, device }];
      }),
    ),
  );
}

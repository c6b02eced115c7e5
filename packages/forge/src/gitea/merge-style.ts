import { type MergeStyle } from '../model.ts';

/** Gitea can have a default style that is not allowed. Then the first allowed one is used. */
export function chooseMergeStyle(
  preferred: string,
  isAllowed: Readonly<Record<MergeStyle, boolean>>,
): MergeStyle | null {
  const allowed = (Object.keys(isAllowed) as MergeStyle[]).filter((style) => isAllowed[style]);
  return allowed.find((style) => style === preferred) ?? allowed[0] ?? null;
}

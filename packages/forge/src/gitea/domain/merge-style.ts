/** Gitea can have a default style that is not allowed. Then the first allowed one is used. */
export function chooseMergeStyle(
  preferred: string,
  isAllowed: Readonly<Record<string, boolean>>,
): string | undefined {
  const allowed = Object.keys(isAllowed).filter((style) => isAllowed[style]);
  return allowed.includes(preferred) ? preferred : allowed[0];
}

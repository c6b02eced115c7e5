export interface Place {
  readonly path: string;
  readonly line: number;
  readonly end_line?: number;
}

/** @param filesUrl the address of the commit's files, without a final slash */
export function placeUrl({ path, line, end_line: end = line }: Place, filesUrl: string): string {
  const encoded = path
    .split('/')
    .map((part) => encodeURIComponent(part.toWellFormed()).replaceAll('(', '%28').replaceAll(')', '%29'));
  return `${filesUrl}/${encoded.join('/')}#L${line}${end > line ? `-L${end}` : ''}`;
}

/** A request of git to the local relay: `/{key}/{owner}/{name}.git/{rest}`. People also write addresses without `.git`. */
export interface RelayPath {
  readonly key: string;
  readonly repository: string;
  /** The rest of the path includes the query. */
  readonly rest: string;
}

const PATH = /^\/([\w-]+)\/([\w.-]+\/[\w.-]+?)(?:\.git)?\/((?:info\/|git-|sign$)[\w./?=&-]*)$/;
const LFS_OBJECT = /^info\/lfs\/objects\/[0-9a-f]{64}(?:[/?]|$)/;

export function readRelayPath(url: string): RelayPath | undefined {
  const [, key, repository, rest] = PATH.exec(url) ?? [];
  const leaves = /\/\.\.?(?:[/?]|$)/.test(url) || /\/\.\.?$/.test(repository ?? '');
  return key === undefined || repository === undefined || rest === undefined || leaves
    ? undefined
    : { key, repository, rest };
}

/** Whether a request changes nothing. The batch request of Git LFS only returns addresses, also for an upload. */
export function isReading(method: string | undefined, rest: string): boolean {
  if (method === 'GET') return rest === 'info/refs?service=git-upload-pack' || LFS_OBJECT.test(rest);
  return method === 'POST' && (rest === 'git-upload-pack' || rest === 'info/lfs/objects/batch');
}

/** Points the addresses in an answer of the batch API of Git LFS at the local relay. */
export function withLocalLinks(batch: string, localUrl: string): string {
  const local = (key: string, value: unknown): unknown =>
    key === 'href' && typeof value === 'string'
      ? value.replace(/^.*\/git\/(?=[^/]+\/[^/]+\.git\/info\/lfs\/)/, () => localUrl)
      : value;
  return JSON.stringify(JSON.parse(batch, local));
}

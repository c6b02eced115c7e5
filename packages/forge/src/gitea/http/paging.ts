/** Gitea allows at most this many items on a page; a server can be configured to allow fewer. */
export const PAGE_ITEMS = 50;

interface PageFacts {
  /** Header `Link`, as Gitea sends it with issues. Its addresses are built from ROOT_URL, so they are never followed. */
  readonly link: string | undefined;
  /** Header `X-Total-Count`: items that match the filter. */
  readonly total: number | undefined;
  readonly items: number;
  /** Items of this page and all before it. */
  readonly received: number;
}

/** Whether a list ends with this page. A short page proves nothing: the server may allow fewer items than we ask for. */
export function isLastPage({ link, total, items, received }: PageFacts): boolean {
  if (items === 0) return true;
  if (link !== undefined) return !/;\s*rel="?next"?/.test(link);
  return total !== undefined && received >= total;
}

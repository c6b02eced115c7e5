import * as z from 'zod';
import { type Instant } from '@whoosh/stdx';
import { listOf, Time } from './documents.ts';
import { type Api } from './http/api.ts';

/** Gitea builds each entry with many queries, and mostly none has changed. So the first page is short. */
const PAGE_SIZES = [2, 30];
const Found = z.object({ data: listOf(z.object({ id: z.number(), updated_at: Time })) });

/** A push to any branch moves `updated_at` of its repository. */
export async function listPushedRepositories(api: Api, since: Instant): Promise<number[] | undefined> {
  for (const size of PAGE_SIZES) {
    const { data } = await api.get(`/repos/search?sort=updated&order=desc&limit=${size}`, Found);
    const pushed = data.filter(({ updated_at: at }) => at >= since).map(({ id }) => id);
    if (pushed.length < size) return pushed;
  }
  return undefined;
}

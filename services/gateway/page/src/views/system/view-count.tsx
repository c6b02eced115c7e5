import { plural } from '@whoosh/stdx/words';

/** @param noun such as `active deployment` */
export function ViewCount({ active, all, noun }: { active: number; all: number; noun: string }) {
  return (
    <h2 class="view-count">
      {plural(active, noun)}
      {all > active && <small>of {all} listed</small>}
    </h2>
  );
}

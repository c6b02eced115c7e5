import { dollars } from '../live/format.ts';
import type { Usage } from '../live/usage.ts';

/** An amount that says when it contains estimates. */
export function Cost({ usage }: { usage: Pick<Usage, 'cost_usd' | 'estimated_usd'> }) {
  const { cost_usd: cost, estimated_usd: estimated = 0 } = usage;
  if (estimated === 0) return <>{dollars(cost)}</>;
  return (
    <span>
      {dollars(cost)}{' '}
      <a class="estimate" href="#/system/settings/costs" title="Why some costs are estimates">
        {estimated === cost ? 'estimated' : `(${dollars(estimated)} estimated)`}
      </a>
    </span>
  );
}

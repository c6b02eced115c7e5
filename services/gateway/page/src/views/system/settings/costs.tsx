import { compact, dollars } from '../../../live/format.ts';
import type { LiveData } from '../../../live/live-data.ts';
import { tokensOf, type Usage, type UsageSummary, useUsage } from '../../../live/usage.ts';
import { Empty, Meter } from '../../../parts/bits.tsx';
import { Cost } from '../../../parts/cost.tsx';

const SCOPES = { total: 'This month', day: 'Today', repository: 'Repository', task: 'Task' } as const;

/** What agents have spent on language models, and the limits. */
export function CostsView({ live }: { live: LiveData }) {
  const { summary: days, error } = useUsage(live, { by: 'day' });
  const { summary: repositories } = useUsage(live, { by: 'repository' });
  const { summary: models } = useUsage(live, { by: 'model' });
  if (days === undefined) {
    if (error === '') return <Empty title="Loading costs …">{null}</Empty>;
    return (
      <Empty title="Cannot load costs">
        <span role="alert">{error}</span> The page tries again automatically.
      </Empty>
    );
  }
  return (
    <div class="costs stack">
      {error !== '' && (
        <p class="reason" role="alert">
          Cannot update the costs: {error} The numbers may be out of date.
        </p>
      )}
      <Budgets budgets={days.budgets} />
      <Estimates summary={days} />
      {days.calls === 0 ? (
        <Empty title="No costs yet">
          The calls of coding agents to language models appear here. Agents with a login of their own do not
          call through WHOOSH, so their costs are unknown.
        </Empty>
      ) : (
        <>
          <UsageTable title="Days" head="Day in UTC" items={newestFirst(days.items)} />
          <UsageTable title="Repositories" head="Repository" items={repositories?.items ?? []} />
          <UsageTable title="Models" head="Model" items={models?.items ?? []} />
        </>
      )}
    </div>
  );
}

function newestFirst(items: readonly Usage[]): readonly Usage[] {
  return items.toSorted((a, b) => b.name.localeCompare(a.name));
}

function Budgets({ budgets }: { budgets: UsageSummary['budgets'] }) {
  if (budgets.length === 0) return null;
  return (
    <section class="card budgets" aria-label="Budgets">
      {budgets.map(({ scope, spent_usd: spent, reserved_usd: reserved, limit_usd: limit }) => (
        <div key={scope}>
          <h3>{SCOPES[scope]}</h3>
          <p class="amount">
            {dollars(spent)} <small>{limit === null ? 'no limit' : `of ${dollars(limit)}`}</small>
          </p>
          {limit !== null && limit > 0 && (
            <Meter share={spent / limit} label={`${dollars(spent)} of ${dollars(limit)} spent`} />
          )}
          {reserved > 0 && <p class="line">{dollars(reserved)} reserved for running calls</p>}
        </div>
      ))}
    </section>
  );
}

function Estimates({ summary }: { summary: UsageSummary }) {
  const { cost_usd: cost, estimated_usd: estimated = 0, unknown_prices: unknown = [] } = summary;
  if (estimated === 0) return null;
  return (
    <section class="card estimates">
      <header>
        <h3>Estimates</h3>
      </header>
      <p>
        Of {dollars(cost)}, {dollars(estimated)} is estimated and counts in the budgets. WHOOSH estimates a
        call when its model has no known price, or when the provider does not report its tokens.
      </p>
      {unknown.map(({ endpoint, model, cost_usd: usd, fix }) => (
        <p key={`${endpoint}/${model}`} class="reason">
          <code>{model}</code> at <code>{endpoint}</code> had no price: {dollars(usd)}. {fix}
        </p>
      ))}
    </section>
  );
}

function UsageTable({ title, head, items }: { title: string; head: string; items: readonly Usage[] }) {
  return (
    <section class="card">
      <header>
        <h3>{title}</h3>
      </header>
      <table>
        <thead>
          <tr>
            <th>{head}</th>
            <th>Cost</th>
            <th>Tokens</th>
            <th>Cached</th>
            <th>Calls</th>
          </tr>
        </thead>
        <tbody>
          {items.map((item) => (
            <tr key={item.name}>
              <td class="main">{item.name || 'no repository'}</td>
              <td data-label="Cost">
                <Cost usage={item} />
              </td>
              <td data-label="Tokens">{compact(tokensOf(item))}</td>
              <td data-label="Cached">{compact(item.tokens.cache_read)}</td>
              <td data-label="Calls">{item.calls.toLocaleString('en')}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

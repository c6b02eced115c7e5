import type { LiveData } from '../../live/live-data.ts';
import { PageHeader } from '../../parts/page-header.tsx';

export function InsightsView(_props: { live: LiveData }) {
  return <PageHeader title="Insights" />;
}

/** Replies about the whole installation, without the parts that name the work or the agents of other repositories. */
import { type backbeat, type gateway, type ReplyOf, taskSummary, type teams } from '@whoosh/contracts';

type Reports = ReplyOf<typeof backbeat.listReports>;

/** The description of an issue names agents, and the counts of tasks include other repositories. */
export function redactReport(report: backbeat.BarReport): backbeat.BarReport {
  const issues = report.issues
    .filter(({ category }) => !taskSummary.isTaskCategory(category))
    .map(({ severity, category, count }) => ({ severity, category, count }));
  return { ...report, issues };
}

export function redactReports(reply: Reports): Reports {
  return { ...reply, items: reply.items.map((item) => ({ ...item, report: redactReport(item.report) })) };
}

/** The operations of WHOOSH name repositories and tasks. */
export function redactBackbeatStatus(status: gateway.BackbeatStatus): gateway.BackbeatStatus {
  return { ...status, active_operations: [] };
}

/** Keeps only the members of the team among the agents that the composer has compared. */
export function redactDecision(decision: teams.CompositionDecision): teams.CompositionDecision {
  const members = new Set(decision.team.members.map(({ agent_id: id }) => id));
  const isMember = ({ agent_id: id }: { readonly agent_id: string }) => members.has(id);
  const { input, analysis } = decision;
  return {
    ...decision,
    input: { ...input, agents: input.agents.filter(isMember), claims: input.claims?.filter(isMember) },
    analysis: { ...analysis, model_matches: analysis.model_matches?.filter(isMember) },
    candidates: decision.candidates.filter(isMember),
    alternatives: null,
  };
}

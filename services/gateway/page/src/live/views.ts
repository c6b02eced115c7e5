/** What the REST API and the events bring, by short names. */
import type {
  agents,
  backbeat,
  briefs,
  councils,
  deployments,
  gateway,
  repositories,
  scaling,
  tasks,
  teams,
} from '@whoosh/contracts';

export type Council = councils.CouncilView;

export type Artifact = councils.ArtifactView;

export type Team = teams.TeamView;

export type Task = tasks.TaskView;

export type Brief = briefs.BriefView;

export type Agent = agents.AgentView;

export type Deployment = deployments.DeploymentView;

export type ScalingOperation = scaling.ScalingOperationView;

export type Repository = repositories.RepositoryView;

export type Report = backbeat.BarReport;

export type StoredReport = Pick<backbeat.StoredReport, 'report' | 'recorded_at'>;

export type BackbeatStatus = gateway.BackbeatStatus;

export type DeadLetter = gateway.DeadLetter;

export type Health = gateway.HealthDetails;

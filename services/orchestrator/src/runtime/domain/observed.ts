/** One agent as the runtime reports it. */
export interface Observed {
  readonly ref: string;
  readonly deploymentId: string;
  readonly generation: number;
  readonly state: 'starting' | 'running' | 'ended';
  /** Why it ended or has not started yet, as far as the runtime knows. */
  readonly reason?: string;
  /** It cannot start because something outside of it is missing: a free place, its image or its network. */
  readonly isBlocked?: boolean;
}

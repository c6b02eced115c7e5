/**
 * The ids of all agents that the orchestrator starts begin with this, and no others. So one line in the list of trusted keys covers
 * them.
 */
export const DEPLOYED_AGENT_PREFIX = 'whoosh-';

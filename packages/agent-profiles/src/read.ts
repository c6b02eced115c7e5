/** What reads YAML. Apart from the rest, so that the programs of a task load no parser in vain. */
export { preferredProfile } from './preferred-profile.ts';
export { readRoleFile, type Role } from './read-roles.ts';
export { type ProfileSettings, type ProfilesRead, readProfiles } from './read-profiles.ts';
export { KNOWN_AGENT_NAMES, knownAgent } from './known-agents.ts';
export { splitCommand } from './split-command.ts';

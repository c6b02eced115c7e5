import { type AgentProfile } from '@whoosh/agent-profiles';
import { EXTENDED_VARIABLES } from '@whoosh/ecosystems';
import { type Variables } from '@whoosh/workspace/domain';

/** The host adds to these variables, so they already contain the value of the profile. */
const EXTENDED = new Set(['PATH', ...EXTENDED_VARIABLES]);
/** These variables would change the program of a coding agent, its settings, or where it sends its model calls. */
const AGENT_SETTING =
  /^(?:(?:ANTHROPIC|CLAUDE|OPENAI|CODEX|GEMINI|GOOGLE_GEMINI|GOOGLE_GENAI|QWEN|OPENCODE|GOOSE|PI|AIDER|OPENHANDS|LLM|WHOOSH)_\w+|GOOGLE_API_KEY|NODE_OPTIONS|LD_PRELOAD|LD_AUDIT|DYLD_INSERT_LIBRARIES|XDG_CONFIG_HOME|(?:HTTPS?|ALL|NO)_PROXY)$/i;

/** Returns the variables of a profile for other programs than its coding agent: all but those with the address or the token of the model. */
export function sharedProfileVariables(profile: Pick<AgentProfile, 'variables'> | undefined): Variables {
  return Object.fromEntries(
    Object.entries(profile?.variables ?? {}).filter(([, value]) => !/\{model_(?:url|token)\}/.test(value)),
  );
}

/** The environment of a coding agent in a workspace. The repository cannot change the settings of the agent. */
export function agentVariables(machine: Variables, workspace: Variables, profile: Variables): Variables {
  return {
    ...machine,
    ...Object.fromEntries(Object.entries(workspace).filter(([name]) => !AGENT_SETTING.test(name))),
    ...Object.fromEntries(
      Object.entries(profile).filter(([name]) => !(EXTENDED.has(name) && name in workspace)),
    ),
  };
}

import { type Answer, type ProviderCall, type TestAgentName } from '@whoosh/testkit';
import { FINAL } from './real-agents.ts';

/** One answer of the model. */
export type Move = (call: ProviderCall) => Answer;

/** Codex offers its tools as functions in a script. */
export const codexTool = (name: string, input: unknown): Answer => ({
  tool: 'exec',
  input: `text(await tools.${name}(${JSON.stringify(input)}))`,
});

const patch = (path: string, content: string): string =>
  `*** Begin Patch\n*** Add File: ${path}\n+${content}\n*** End Patch`;
/** aider reads changes from the text of the model. */
export const aiderEdit = (path: string, content: string): string =>
  `${path}\n\`\`\`\n<<<<<<< SEARCH\n=======\n${content}\n>>>>>>> REPLACE\n\`\`\`\n`;

interface FileTools {
  read(path: string): Answer;
  write(path: string, content: string, call: ProviderCall): Answer;
  /** Searches the contents of a folder, or without one wherever the agent searches by itself. */
  search?(pattern: string, folder?: string): Answer;
  /** Runs a command in a folder that the input of the tool names. */
  runIn?(folder: string, command: string): Answer;
}

/** How a model uses the tools for files of each agent. */
export const FILE_TOOLS: Readonly<Record<Exclude<TestAgentName, 'aider'>, FileTools>> = {
  claude: {
    read: (file_path) => ({ tool: 'Read', input: { file_path } }),
    write: (file_path, content) => ({ tool: 'Write', input: { file_path, content } }),
  },
  codex: {
    read: (path) => codexTool('exec_command', { cmd: `cat ${path}` }),
    write: (path, content) => codexTool('apply_patch', patch(path, content)),
    runIn: (workdir, cmd) => codexTool('exec_command', { cmd, workdir }),
  },
  gemini: {
    read: (file_path) => ({ tool: 'read_file', input: { file_path } }),
    write: (file_path, content) => ({ tool: 'write_file', input: { file_path, content } }),
    search: (pattern, dir_path) => ({
      tool: 'grep_search',
      input: { pattern, ...(dir_path && { dir_path }) },
    }),
    runIn: (dir_path, command) => ({ tool: 'run_shell_command', input: { command, dir_path } }),
  },
  qwen: {
    read: (file_path) => ({ tool: 'read_file', input: { file_path } }),
    write: (file_path, content) => ({ tool: 'write_file', input: { file_path, content } }),
    search: (pattern, path) => ({ tool: 'grep_search', input: { pattern, ...(path && { path }) } }),
    runIn: (directory, command) => ({
      tool: 'run_shell_command',
      input: { command, directory, is_background: false },
    }),
  },
  opencode: {
    read: (filePath) => ({ tool: 'read', input: { filePath } }),
    write: (filePath, content, { tools }) =>
      tools.includes('write')
        ? { tool: 'write', input: { filePath, content } }
        : { tool: 'apply_patch', input: { patchText: patch(filePath, content) } },
    search: (pattern, path) => ({ tool: 'grep', input: { pattern, ...(path && { path }) } }),
    runIn: (workdir, command) => ({ tool: 'bash', input: { command, workdir, description: 'run' } }),
  },
  pi: {
    read: (path) => ({ tool: 'read', input: { path } }),
    write: (path, content) => ({ tool: 'write', input: { path, content } }),
  },
  openhands: {
    read: (path) => ({ tool: 'file_editor', input: { command: 'view', path, security_risk: 'LOW' } }),
    write: (path, file_text) => ({
      tool: 'file_editor',
      input: { command: 'create', path, file_text, security_risk: 'LOW' },
    }),
  },
};

/** Gemini CLI asks a small model which model should work on a prompt, and whether the work goes in circles. */
function sideAnswer({ tools, text }: ProviderCall): Answer | undefined {
  if (tools.length > 0) return undefined;
  if (text.includes('complexity_score'))
    return { text: '{"complexity_reasoning":"hard","complexity_score":100}' };
  return { text: '{"unproductive_state_analysis":"none","unproductive_state_confidence":0}' };
}

/** A model that makes these moves, one per call, and then gives the result. */
export function plays(moves: (Answer | Move)[]): Move {
  return (call) => {
    const move = sideAnswer(call) ?? moves.shift() ?? FINAL;
    return typeof move === 'function' ? move(call) : move;
  };
}

export const hasSeen = (calls: readonly ProviderCall[], text: string): boolean =>
  calls.some((call) => call.text.includes(text));

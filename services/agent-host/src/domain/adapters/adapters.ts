import { type Adapter, type AdapterPlace } from './adapter.ts';
import { claude } from './claude.ts';
import { codex } from './codex.ts';
import { gemini } from './gemini.ts';
import { qwen } from './qwen.ts';

const ADAPTERS: readonly Adapter[] = [
  claude,
  codex,
  gemini,
  qwen,
  { name: 'OpenHands CLI ACP Agent', program: 'openhands', mode: 'always-ask' },
  {
    name: 'OpenCode',
    program: 'opencode',
    agent: {
      name: 'opencode',
      isUsed: ({ environment }) => environment['OPENCODE_CONFIG_CONTENT']?.includes('"*":"ask"') === true,
    },
  },
  {
    name: 'pi-acp',
    program: 'pi-acp',
    agent: {
      name: 'pi',
      isUsed: ({ profile }) => Object.keys(profile.files).some((name) => name.includes('whoosh')),
    },
  },
];

/** The usual names of the mode in which a program asks. */
const ASKING_MODES = ['always-ask', 'approve', 'default'];

/** The best guess before the program has announced its name. */
export function adapterOfCommand([program = '']: readonly string[]): Adapter | undefined {
  return ADAPTERS.find((adapter) => adapter.program === program.split('/').at(-1));
}

export function adapterNamed(name: string | undefined): Adapter | undefined {
  return ADAPTERS.find((adapter) => adapter.name === name);
}

export function askingMode(adapter: Adapter | undefined, offered: readonly string[]): string | undefined {
  return adapter === undefined ? ASKING_MODES.find((mode) => offered.includes(mode)) : adapter.mode;
}

/** Tells people when the program may use tools without asking. */
export function askingNotice(adapter: Adapter | undefined, place: AdapterPlace): string | undefined {
  const effect = 'so it may use files outside its checkout';
  if (adapter === undefined) return `WHOOSH cannot make this coding agent ask before each tool, ${effect}.`;
  return adapter.agent === undefined || adapter.agent.isUsed(place)
    ? undefined
    : `This coding agent does not ask before each tool, ${effect}. Add "agent: ${adapter.agent.name}" to its profile.`;
}

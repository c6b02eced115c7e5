import { quote } from '@whoosh/ecosystems';
import { type Texts } from '../read/expressions.ts';
import { pathInRepository } from '../read/paths.ts';
import { type Statement } from '../read/statements.ts';
import { type Step } from '../read/steps.ts';
import { type Line } from './lines.ts';

const FOR_LATER_STEPS = /^(.*?) *(?:>>|\| *tee -a) *"?\$\{?(?:GITHUB|GITEA|FORGEJO)_(ENV|PATH)\}?"?$/s;
const CHANGES_SHELL = /^(?:export|unset|\.|source|eval|shopt|ulimit|umask)$/;
/** Makes shell text of lines such as `NAME=value`. */
const AS_EXPORTS = String.raw`sed -n "s/^\([A-Za-z0-9_]*\)=\([^']*\)$/export \1='\2'/p"`;

/** What steps have written to `$GITHUB_ENV` and `$GITHUB_PATH`. */
export interface HandedOn {
  readonly env: Record<string, string>;
  /** A value that is no plain text is computed again in each later shell. */
  readonly prelude: string[];
}

/** Follows the state of the shell through the statements of one step. */
export class StepShell {
  readonly #handedOn: HandedOn;
  readonly #pushed: (string | undefined)[] = [];
  #state: Omit<Line, 'text'>;
  #hasPipefail: boolean;

  constructor(step: Step, env: Texts, handedOn: HandedOn) {
    this.#handedOn = handedOn;
    this.#hasPipefail = step.shell === 'bash' || step.shell.includes('pipefail');
    const folder = pathInRepository('', step.folder);
    const enter =
      folder === '' ? [] : [`cd ${folder === undefined ? JSON.stringify(step.folder) : quote(folder)}`];
    this.#state = { file: step.file, folder, env, prelude: [...handedOn.prelude, ...enter] };
  }

  line({ text, form }: Statement): Line {
    const { prelude } = this.#state;
    const isPipe = this.#hasPipefail && form === 'compound' && /[^|]\|[^|]/.test(text);
    return { ...this.#state, text, prelude: isPipe ? [...prelude, 'set -o pipefail'] : prelude };
  }

  /** Returns true when the statement only changes this shell, or those of later steps. */
  absorb({ text, commands: [words = []], form }: Statement): boolean {
    const [program = '', ...values] = words;
    const [, writer, target] = FOR_LATER_STEPS.exec(text) ?? [];
    if (writer !== undefined)
      this.#handOn(
        writer,
        target === 'PATH',
        program === 'echo' && form === 'command' ? values.join(' ') : '',
      );
    else if (form === 'compound') return false;
    else if (form === 'function' || program === '') this.#add(text);
    else if (program === 'set') {
      this.#hasPipefail ||= values.includes('pipefail');
      if (/^[-+]a$|allexport/.test(values.join(' '))) this.#add(text);
    } else if (program === 'popd' || text === 'cd -') this.#add(text, { folder: this.#pushed.pop() });
    else if (program === 'cd' || program === 'pushd') {
      this.#pushed.push(this.#state.folder);
      this.#add(text, { folder: pathInRepository(this.#state.folder, values[0] ?? '~') });
    } else if (
      program === 'export' &&
      values.length === 1 &&
      plainVariable(values[0]) &&
      this.#state.prelude.every((it) => it.startsWith('cd '))
    ) {
      this.#state = { ...this.#state, env: { ...this.#state.env, ...plainVariable(values[0]) } };
    } else if (CHANGES_SHELL.test(program)) this.#add(text.replace(/^source (?=\S+\/activate$)/, '. '));
    else return false;
    return true;
  }

  #add(text: string, change?: Pick<Line, 'folder'>): void {
    this.#state = { ...this.#state, ...change, prelude: [...this.#state.prelude, text] };
  }

  #handOn(writer: string, isPath: boolean, printed: string): void {
    const { env, prelude } = this.#handedOn;
    const own = this.#state.prelude.filter((text) => !prelude.includes(text));
    const line = [...own, writer].join(' && ');
    if (isPath) prelude.push(`export PATH="$( ${line} ):$PATH"`);
    else if (plainVariable(printed)) Object.assign(env, plainVariable(printed));
    else
      prelude.push(/^\w+=/.test(printed) ? `export "$( ${line} )"` : `eval "$( ${line} | ${AS_EXPORTS} )"`);
  }
}

/** Reads `NAME=value` when the shell would expand nothing in it. */
function plainVariable(text = ''): Texts | undefined {
  const [, name, , value = ''] = /^([A-Za-z_]\w*)=(["']?)([^$`~"'\\]*)\2$/.exec(text) ?? [];
  return name === undefined ? undefined : { [name]: value };
}

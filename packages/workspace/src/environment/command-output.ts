import { type SecretMask } from './domain/secret-mask.ts';
import { type CommandResult } from './types.ts';

const END_CHARACTERS_MAX = 4_000;
/** The whole output keeps this much of its beginning, and of its end. */
const HALF_CHARACTERS_MAX = 8 * 1024 * 1024;

/** The output of a command. Secrets are masked before anything is cut. */
export class CommandOutput {
  readonly #mask: SecretMask | undefined;
  #unmasked = '';
  #beginning = '';
  #end = '';
  #isCut = false;

  constructor(mask?: SecretMask) {
    this.#mask = mask;
  }

  add(chunk: string): void {
    const { masked, rest } = this.#mask?.maskBeginning(this.#unmasked + chunk) ?? { masked: chunk, rest: '' };
    this.#unmasked = rest;
    if (this.#beginning.length < HALF_CHARACTERS_MAX) this.#beginning += masked;
    else this.#end += masked;
    if (this.#end.length < 2 * HALF_CHARACTERS_MAX) return;
    this.#end = this.#end.slice(-HALF_CHARACTERS_MAX);
    this.#isCut = true;
  }

  read(): Omit<CommandResult, 'exitCode'> {
    const gap = this.#isCut ? '\n… the middle of the output is left out …\n' : '';
    const text = withoutControls(this.#beginning + gap + this.#end + this.#unmasked);
    // Colours can divide a secret, so it may be whole only now.
    const wholeOutput = (this.#mask?.mask(text) ?? text).toWellFormed();
    return {
      output: wholeOutput.slice(-END_CHARACTERS_MAX).toWellFormed(),
      wholeOutput,
      ...(this.#isCut && { isCut: true }),
    };
  }
}

/** Removes the escape sequences of terminals, and other control characters. */
function withoutControls(output: string): string {
  // eslint-disable-next-line no-control-regex
  return output.replaceAll(/\u001B\[[0-9;?]*[A-Za-z]|[\u0000-\u0008\u000B-\u001F\u007F]/g, '');
}

import * as z from 'zod';
import { parseDurationMs, parseSwitch } from '@whoosh/stdx';
import { Secret } from './secret.ts';

export const PORT_MAX = 65_535;

/** A value that is masked when printed. It has no default. Use `.optional()` if it may be missing. */
export const secret = ({ lengthMin = 1 }: { lengthMin?: number } = {}) =>
  z
    .string()
    .min(lengthMin, `must have at least ${lengthMin} characters`)
    .transform((value) => new Secret(value));

const millis = z.string().transform((text, context) => {
  const ms = parseDurationMs(text);
  if (ms !== undefined) return ms;
  context.addIssue({ code: 'custom', message: 'must be a duration such as 250ms, 30s, 5m or 24h' });
  return z.NEVER;
});

/** A time span such as `30s`, `5m` or `24h`, in milliseconds. */
export const duration = (byDefault: string) => millis.prefault(byDefault);

/** A time span of at least `minMs` that may be missing. */
export const optionalDuration = (minMs: number) =>
  millis.refine((ms) => ms >= minMs, `must be at least ${minMs}ms`).optional();

const switches = new WeakSet<object>();

/** Whether a variable is on or off. Then its flag needs no value. */
export const isSwitch = (schema: object): boolean => switches.has(schema);

/** `true`, `1`, `yes`, `on` and their opposites, in any case. */
export const flag = (byDefault: boolean) => {
  const schema = z
    .string()
    .transform((text, context) => {
      const value = parseSwitch(text);
      if (value !== undefined) return value;
      context.addIssue({ code: 'custom', message: 'must be true or false' });
      return z.NEVER;
    })
    .prefault(String(byDefault));
  switches.add(schema);
  return schema;
};

/** Values separated by commas or line ends. Default: an empty list. */
export const list = () =>
  z
    .string()
    .transform((text) =>
      text
        .split(/[,\n]/)
        .map((part) => part.trim())
        .filter((part) => part !== ''),
    )
    .prefault('');

interface Range {
  readonly min?: number;
  readonly max?: number;
}

/** A decimal number within its range, both ends included. */
export const number = (byDefault: number, range: Range = {}) =>
  requiredNumber(range).prefault(String(byDefault));

/** A decimal number without a default. Use `.optional()` if it may be missing. */
export const requiredNumber = (range: Range = {}) => numeric(/^-?\d+(\.\d+)?$/, 'a number', range);

/** A whole number within its range, both ends included. */
export const integer = (byDefault: number, range: Range = {}) =>
  requiredInteger(range).prefault(String(byDefault));

/** A whole number without a default. Use `.optional()` if it may be missing. */
export const requiredInteger = (range: Range = {}) => numeric(/^-?\d+$/, 'a whole number', range);

/** A TCP port. 0 means any free port. */
export const port = (byDefault: number) => integer(byDefault, { min: 0, max: PORT_MAX });

function numeric(form: RegExp, kind: string, { min, max }: Range) {
  const least = min ?? Number.MIN_SAFE_INTEGER;
  const most = max ?? Number.MAX_SAFE_INTEGER;
  return z.string().transform((text, context) => {
    const value = Number(text);
    if (form.test(text) && value >= least && value <= most) return value;
    context.addIssue({ code: 'custom', message: `must be ${kind}${rangeText(min, max)}` });
    return z.NEVER;
  });
}

function rangeText(min: number | undefined, max: number | undefined): string {
  if (min !== undefined && max !== undefined) return ` from ${min} to ${max}`;
  if (min !== undefined) return `, at least ${min}`;
  return max === undefined ? '' : `, at most ${max}`;
}

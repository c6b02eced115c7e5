import * as z from 'zod';

/** Models also write one text in the place of a list, or a list in the place of a text. */
const Texts = z
  .union([z.array(z.string()), z.string().transform((text) => [text])])
  .transform((texts) => texts.map((text) => text.trim()).filter((text) => text !== ''));
const Text = Texts.transform((lines) => lines.join('\n'));

/** The task plan in the result of an agent. `fitResult` shortens what is too long. */
export const WrittenPlan = z.object({
  approach: Text.refine((text) => text !== ''),
  files: Texts.default([]),
  test: Text.default(''),
  questions: Texts.default([]),
  is_too_large: z.union([z.boolean(), z.stringbool()]).default(false),
});

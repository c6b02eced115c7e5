import { type Language } from '../language.ts';

export const php: Language = {
  name: 'PHP',
  endings: ['php'],
};

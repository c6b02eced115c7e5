import { type Language } from '../language.ts';

export const csharp: Language = {
  name: 'C#',
  endings: ['cs'],
};

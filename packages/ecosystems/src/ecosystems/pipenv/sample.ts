import { type Sample } from '../../sample.ts';
import { pythonSample } from '../python/sample-project.ts';

export const SAMPLES: readonly Sample[] = [pythonSample({ Pipfile: '[packages]\nsix = "*"\n' })];

import { type Sample } from '../../sample.ts';
import { scriptSample } from '../sample-project.ts';

export const SAMPLES: readonly Sample[] = [scriptSample('jest', { jest: '29.7.0' })];

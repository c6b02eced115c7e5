import { scaling } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/scaling';
const operations = `${at}/operations`;
const read = { who: 'any', limited: 'refused' } as const;
const write = { who: 'admin' } as const;
const operation = `${operations}/{operationID}`;
const one = { params: { operationID: 'id' } };

export const SCALING_ROUTES: readonly Route[] = [
  callRoute('get', `${at}/status`, scaling.scalingStatus, {
    ...read,
    operation: 'getScalingStatus',
    message: 'Scaling status',
  }),
  callRoute('get', `${at}/metrics`, scaling.scalingSummary, {
    ...read,
    operation: 'getScalingMetrics',
    message: 'Scaling metrics',
  }),
  callRoute('post', `${at}/scale-up`, scaling.scaleUp, {
    ...write,
    operation: 'scaleUp',
    progressAt: operations,
    status: 202,
    message: 'Agents are being started',
  }),
  callRoute('post', `${at}/scale-down`, scaling.scaleDown, {
    ...write,
    operation: 'scaleDown',
    progressAt: operations,
    status: 202,
    message: 'Agents are being removed',
  }),
  callRoute('get', operations, scaling.listScaling, {
    ...read,
    operation: 'listScalingOperations',
    message: 'Scaling operations',
  }),
  callRoute('get', operation, scaling.getScaling, {
    ...read,
    ...one,
    operation: 'getScalingOperation',
    message: 'Scaling operation',
  }),
  callRoute('post', `${operation}/resume`, scaling.resumeScaling, {
    ...write,
    ...one,
    progressAt: operation,
    operation: 'resumeScalingOperation',
    message: 'The operation continues',
  }),
  callRoute('post', `${operation}/cancel`, scaling.cancelScaling, {
    ...write,
    ...one,
    progressAt: operation,
    operation: 'cancelScalingOperation',
    message: 'Operation cancelled',
  }),
];

import { scaling } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/scaling';
const operations = `${at}/operations`;
const read = { method: 'get', who: 'any', limited: 'refused', tag: 'scaling' } as const;
const write = { method: 'post', who: 'admin', tag: 'scaling' } as const;
const one = { params: { operationID: 'id' }, path: `${operations}/{operationID}` };

export const SCALING_ROUTES: readonly Route[] = [
  callRoute(
    { ...read, path: `${at}/status`, operation: 'getScalingStatus', message: 'Scaling status' },
    scaling.scalingStatus,
  ),
  callRoute(
    { ...read, path: `${at}/metrics`, operation: 'getScalingMetrics', message: 'Scaling metrics' },
    scaling.scalingSummary,
  ),
  callRoute(
    {
      ...write,
      path: `${at}/scale-up`,
      operation: 'scaleUp',
      progressAt: operations,
      status: 202,
      message: 'Agents are being started',
    },
    scaling.scaleUp,
  ),
  callRoute(
    {
      ...write,
      path: `${at}/scale-down`,
      operation: 'scaleDown',
      progressAt: operations,
      status: 202,
      message: 'Agents are being removed',
    },
    scaling.scaleDown,
  ),
  callRoute(
    { ...read, path: operations, operation: 'listScalingOperations', message: 'Scaling operations' },
    scaling.listScaling,
  ),
  callRoute(
    {
      ...read,
      ...one,
      operation: 'getScalingOperation',
      message: 'Scaling operation',
    },
    scaling.getScaling,
  ),
  callRoute(
    {
      ...write,
      ...one,
      path: `${one.path}/resume`,
      progressAt: one.path,
      operation: 'resumeScalingOperation',
      message: 'The operation continues',
    },
    scaling.resumeScaling,
  ),
  callRoute(
    {
      ...write,
      ...one,
      path: `${one.path}/cancel`,
      progressAt: one.path,
      operation: 'cancelScalingOperation',
      message: 'Operation cancelled',
    },
    scaling.cancelScaling,
  ),
];

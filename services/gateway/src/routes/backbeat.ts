import * as z from 'zod';
import { backbeat, gateway } from '@whoosh/contracts';
import { redactBackbeatStatus, redactReports } from '../domain/redact.ts';
import { callRoute, ownRoute, type Route } from './route.ts';

export const BACKBEAT_ROUTES: readonly Route[] = [
  ownRoute('get', '/api/v1/backbeat/status', {
    who: 'any',
    operation: 'getBackbeatStatus',
    limited: 'open',
    redact: redactBackbeatStatus,
    message: 'Status of BACKBEAT',
    description:
      'Returns the current beat, the state of all pulses and of reverb, and the operations of WHOOSH',
    request: z.strictObject({}),
    reply: gateway.BackbeatStatus,
    handle: async (_request, context) => {
      const { pulse, reverb, slo } = await context.pulses.read();
      const observed = context.beats.status();
      return { ...observed, leader: pulse?.leader ?? observed.leader, pulse, reverb, slo };
    },
  }),
  callRoute('get', '/api/v1/backbeat/reports', backbeat.listReports, {
    who: 'any',
    // Agents cannot read the stream of reports.
    agentScope: 'all',
    operation: 'listReports',
    limited: 'open',
    redact: redactReports,
    message: 'BarReports',
  }),
  callRoute('post', '/api/v1/backbeat/tempo', backbeat.setTempo, {
    who: 'admin',
    operation: 'setTempo',
    progressAt: '/api/v1/backbeat/status',
    status: 202,
    message: 'The tempo changes at the next downbeat',
    examples: {
      request: { tempo_bpm: 132, ramp: false, reason: 'more agents have joined' },
      reply: {
        tempo_bpm: 132,
        target_bpm: 132,
        at_beat: 4_812,
        at: '2026-03-01T09:30:02.417Z',
        ramp: false,
      },
      errors: {
        conflict: {
          error: 'from 120 BPM the tempo may go to 108 … 132 BPM',
          details: { tempo_bpm: 120, min_bpm: 108, max_bpm: 132 },
        },
        unavailable: { error: 'the cluster has no leader' },
      },
    },
  }),
  callRoute('delete', '/api/v1/backbeat/ramp', backbeat.cancelRamp, {
    who: 'admin',
    operation: 'cancelRamp',
    progressAt: '/api/v1/backbeat/status',
    message: 'The ramp is cancelled. The tempo stays as it is',
    examples: {
      reply: { cancelled: true },
      errors: { unavailable: { error: 'the cluster has no leader' } },
    },
  }),
];

export { fetchThroughProxy } from './fetch-through-proxy.ts';
export { callModel, readErrorBody, Unreachable } from './model-client.ts';
export { type OutgoingRequest, REQUEST_IDLE_MS, sendRequest } from './send-request.ts';

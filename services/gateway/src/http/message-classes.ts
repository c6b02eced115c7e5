import { IncomingMessage, ServerResponse } from 'node:http';
import { type Express } from 'express';

/**
 * Returns options for the HTTP server of this application. Express replaces the prototype of each request and response, which makes all
 * later access to them slow. Objects of these classes have that prototype from the start.
 */
export function messageClasses(app: Express) {
  class AppRequest extends IncomingMessage {}
  class AppResponse<Request extends IncomingMessage> extends ServerResponse<Request> {}
  app.request = Object.setPrototypeOf(AppRequest.prototype, app.request) as Express['request'];
  app.response = Object.setPrototypeOf(AppResponse.prototype, app.response) as Express['response'];
  return { IncomingMessage: AppRequest, ServerResponse: AppResponse };
}

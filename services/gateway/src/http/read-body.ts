import express, { type Request, type RequestHandler } from 'express';
import { BODY_BYTES_MAX, HttpError } from '../domain/failure.ts';

const parseJson = express.json({ limit: BODY_BYTES_MAX, inflate: false, strict: true, type: () => true });

/** Parses a JSON body. A missing body counts as an empty object, because some routes need no fields. */
export const readJsonBody: RequestHandler = (request, response, next) => {
  if (!hasBody(request)) {
    request.body = {};
    next();
    return;
  }
  if (request.get('content-type')?.split(';', 1)[0]?.trim().toLowerCase() !== 'application/json') {
    next(new HttpError('unsupported_media_type', 'Content-Type must be application/json.'));
    return;
  }
  parseJson(request, response, next);
};

/** Reads the unchanged bytes of the body, to check their signature. */
export const readRawBody: RequestHandler = express.raw({
  limit: BODY_BYTES_MAX,
  inflate: false,
  type: () => true,
});

function hasBody(request: Request): boolean {
  const length = request.get('content-length');
  return request.get('transfer-encoding') !== undefined || (length !== undefined && length !== '0');
}

import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import express, { Router, type RequestHandler } from 'express';
import { type TaggedRoute } from '../routes/table.ts';
import { openApiDocument } from './openapi.ts';
import { methodNotAllowed } from './serve-routes.ts';

const ASSETS =
  /^\/(swagger-ui\.css|swagger-ui-bundle\.js|swagger-ui-standalone-preset\.js|favicon-32x32\.png)$/;

/** The folder with the files of Swagger UI. The package itself is for browsers and is not imported. */
const SWAGGER_UI = dirname(createRequire(import.meta.url).resolve('swagger-ui-dist/package.json'));

/** All addresses are relative, because a proxy may serve the gateway below a path such as `/whoosh/`. */
const PAGE = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>WHOOSH API</title>
<link rel="icon" href="docs/favicon-32x32.png">
<link rel="stylesheet" href="docs/swagger-ui.css">
</head>
<body>
<div id="swagger-ui"></div>
<script src="docs/swagger-ui-bundle.js"></script>
<script src="docs/init.js"></script>
</body>
</html>
`;

// A separate file, because the security policy forbids inline scripts. `validatorUrl: null` prevents a request to swagger.io.
const INIT = `window.ui = SwaggerUIBundle({
  url: 'openapi.json', dom_id: '#swagger-ui', deepLinking: true, validatorUrl: null,
  docExpansion: 'list', tryItOutEnabled: true, persistAuthorization: false,
});
`;

/** Serves the API description at `/openapi.json`, and as a page at `/docs`. */
export function serveDocs(routes: readonly TaggedRoute[], version: string): Router {
  let document: string | undefined;
  const router = Router({ strict: true });
  router.get('/openapi.json', (_request, response) => {
    document ??= JSON.stringify(openApiDocument(routes, version));
    response.type('application/json').send(document);
  });
  router.use('/docs', allowDataImages);
  router.get('/docs', (_request, response) => {
    response.type('html').send(PAGE);
  });
  // The relative addresses of the page are only correct without the last slash.
  router.get('/docs/', (_request, response) => {
    response.redirect('../docs');
  });
  router.get('/docs/init.js', (_request, response) => {
    response.type('text/javascript').send(INIT);
  });
  const assets = express.static(SWAGGER_UI, { index: false, maxAge: '1d' });
  router.use('/docs', (request, response, next) => {
    if (ASSETS.test(request.path)) assets(request, response, next);
    else next();
  });
  for (const path of ['/openapi.json', '/docs']) router.all(path, methodNotAllowed(['get']));
  return router;
}

/** Swagger UI contains its icons in its style sheet, as `data:` URLs. */
const allowDataImages: RequestHandler = (_request, response, next) => {
  response.setHeader('Content-Security-Policy', "default-src 'self';img-src 'self' data:");
  next();
};

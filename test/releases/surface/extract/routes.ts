import { type Direction, type Entry, fieldName, objectShape, type Shape, type Surface } from '../shape.ts';
import { type Checkout } from './checkout.ts';
import { type JsonSchema, schemaShape } from './json-schema.ts';

type Content = Readonly<Record<string, { readonly schema?: JsonSchema }>>;

interface Operation {
  readonly parameters?: readonly { name: string; in: string; required?: boolean; schema: JsonSchema }[];
  readonly requestBody?: { readonly required?: boolean; readonly content: Content };
  readonly responses: Readonly<Record<string, { readonly content?: Content }>>;
}

interface ApiDocument {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: { readonly Error: JsonSchema } };
}

interface Route {
  readonly method: string;
  readonly path: string;
  readonly who: string;
}

/** Reads the OpenAPI document that the gateway would serve, and the roles that may use each route. */
export async function extractRoutes(checkout: Checkout): Promise<Surface> {
  const { ROUTES } = await checkout.import<{ ROUTES: readonly Route[] }>(
    'services/gateway/src/routes/table.ts',
  );
  const { ACCESS } = await checkout.import<{ ACCESS: Record<string, { roles: readonly string[] }> }>(
    'services/gateway/src/domain/access.ts',
  );
  const { openApiDocument } = await checkout.import<{
    openApiDocument: (routes: readonly Route[], version: string) => ApiDocument;
  }>('services/gateway/src/http/openapi.ts');
  const document = openApiDocument(ROUTES, '0');
  const surface: Record<string, Entry> = {
    'route errors': { gives: schemaShape(document.components.schemas.Error, 'gives', document) },
  };
  for (const [path, operations] of Object.entries(document.paths)) {
    for (const [method, operation] of Object.entries(operations)) {
      const who = ROUTES.find((route) => route.path === path && route.method === method)?.who;
      const roles = ACCESS[who ?? '']?.roles ?? [];
      // Clients never send the name of a path parameter, so it is not part of the promise.
      surface[`route ${method.toUpperCase()} ${path.replaceAll(/\{\w+\}/g, '{}')}`] = {
        accepts: objectShape([
          ['role', roles.length > 0 ? { type: 'string', enum: roles } : { type: 'string' }],
          ...requestFields(operation, path, document),
        ]),
        gives: objectShape(
          Object.entries(operation.responses)
            .filter(([status]) => Number(status) < 400)
            .map(([status, { content }]) => [status, contentShape(content, 'gives', document)]),
        ),
      };
    }
  }
  return surface;
}

function requestFields(
  { parameters = [], requestBody }: Operation,
  path: string,
  document: ApiDocument,
): [string, Shape][] {
  const fields = parameters.map(({ name, in: place, required = false, schema }): [string, Shape] => {
    const position = place === 'path' ? path.split('/').indexOf(`{${name}}`) : name;
    return [fieldName(`${place}.${position}`, required), schemaShape(schema, 'accepts', document)];
  });
  if (requestBody === undefined) return fields;
  const body = contentShape(requestBody.content, 'accepts', document);
  return [...fields, [fieldName('body', requestBody.required ?? false), body]];
}

function contentShape(content: Content | undefined, direction: Direction, document: ApiDocument): Shape {
  return schemaShape(Object.values(content ?? {})[0]?.schema ?? {}, direction, document);
}

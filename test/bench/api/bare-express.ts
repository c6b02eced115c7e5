/**
 * What the gateway is compared with: express, the check of a token, and one source of data. `/call` makes the same call over NATS as the
 * gateway. `/sql` reads or writes one row in PostgreSQL itself. Ends with its parent.
 */
import { createHash, randomUUID, timingSafeEqual } from 'node:crypto';
import { type AddressInfo } from 'node:net';
import { connectBus } from '@whoosh/bus';
import { Secret } from '@whoosh/config';
import { type Principal, tasks } from '@whoosh/contracts';
import { openLog, Registry } from '@whoosh/telemetry';
import express, { type Response } from 'express';
import { jwtVerify } from 'jose';
import pg from 'pg';

const { DATABASE_URL = '', NATS_URL = '', NATS_PASSWORD = '' } = process.env;
const { WHOOSH_CALL_SECRET = '', WHOOSH_AUTH_JWT_SECRET = '', SERVICE_TOKEN = '' } = process.env;
/** As many as a service of WHOOSH has. */
const DATABASE_CONNECTIONS_MAX = 10;

const bus = await connectBus({
  servers: NATS_URL,
  auth: { user: 'gateway', password: new Secret(NATS_PASSWORD), previousPassword: undefined },
  callSecrets: [new Secret(WHOOSH_CALL_SECRET)],
  service: 'gateway',
  instance: 'bare',
  profile: 'beat',
  log: openLog({ service: 'bare-express', level: 'error', pretty: false }),
  registry: new Registry(),
});
const database = new pg.Pool({ connectionString: DATABASE_URL, max: DATABASE_CONNECTIONS_MAX });
// PostgreSQL stops before this process.
database.on('error', () => undefined);
const sha256 = (text: string) => createHash('sha256').update(text).digest();
const serviceToken = sha256(SERVICE_TOKEN);
const jwtKey = new TextEncoder().encode(WHOOSH_AUTH_JWT_SECRET);

const app = express();
app.use(async (request, response: Response<unknown, { principal: Principal }>, next) => {
  const token = request.get('authorization')?.replace('Bearer ', '') ?? '';
  if (timingSafeEqual(sha256(token), serviceToken)) {
    response.locals.principal = { kind: 'service', id: 'bench', role: 'service' };
    next();
    return;
  }
  const { payload } = await jwtVerify(token, jwtKey, { algorithms: ['HS256'] });
  response.locals.principal = { kind: 'user', id: String(payload['user_id']), role: 'admin' };
  next();
});
app.use(express.json());

app.get('/call/:id', async (request, response: Response<unknown, { principal: Principal }>) => {
  const { principal } = response.locals;
  const data = await bus.call(tasks.getTask, { id: request.params.id }, { principal });
  response.json({ status: 'success', data, message: 'Task' });
});
app.post('/call', async (request, response: Response<unknown, { principal: Principal }>) => {
  const { principal } = response.locals;
  const task = tasks.ingestTask.request.parse(request.body);
  const data = await bus.call(tasks.ingestTask, task, { principal });
  response.json({ status: 'success', data, message: 'Task stored' });
});

app.get('/sql/:id', async (request, response) => {
  const { rows } = await database.query<{ body: unknown }>('select body from bench_bare where id = $1', [
    request.params.id,
  ]);
  response.json({ status: 'success', data: rows[0]?.body, message: 'Task' });
});
app.post('/sql', async (request, response) => {
  const data: unknown = request.body;
  await database.query('insert into bench_bare values ($1, $2)', [randomUUID(), data]);
  response.json({ status: 'success', data, message: 'Task stored' });
});

const server = app.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port));
process.on('disconnect', () => process.exit(0));

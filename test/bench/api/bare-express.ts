/** What the gateway is compared with: express checks the token, and reads or writes one row in PostgreSQL. Ends with its parent. */
import { createHash, randomUUID, timingSafeEqual } from 'node:crypto';
import { type AddressInfo } from 'node:net';
import express from 'express';
import { jwtVerify } from 'jose';
import pg from 'pg';

const { DATABASE_URL = '', WHOOSH_AUTH_JWT_SECRET = '', SERVICE_TOKEN = '' } = process.env;
/** The default of the driver. */
const DATABASE_CONNECTIONS_MAX = 10;

const database = new pg.Pool({ connectionString: DATABASE_URL, max: DATABASE_CONNECTIONS_MAX });
// PostgreSQL stops before this process.
database.on('error', () => undefined);
const sha256 = (text: string) => createHash('sha256').update(text).digest();
const serviceToken = sha256(SERVICE_TOKEN);
const jwtKey = new TextEncoder().encode(WHOOSH_AUTH_JWT_SECRET);

const app = express();
app.use(async (request, _response, next) => {
  const token = request.get('authorization')?.replace('Bearer ', '') ?? '';
  if (!timingSafeEqual(sha256(token), serviceToken))
    await jwtVerify(token, jwtKey, { algorithms: ['HS256'] });
  next();
});
app.use(express.json());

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

import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import pg from 'pg';

export interface TransactionPooler extends AsyncDisposable {
  /** The database through the pooler. */
  readonly url: string;
}

const SSL_REQUEST = 80_877_103;
/** PgBouncer rejects all others, unless the operator names them in `ignore_startup_parameters`. */
const PARAMETERS = new Set([
  'user',
  'database',
  'client_encoding',
  'application_name',
  'DateStyle',
  'TimeZone',
]);
const TYPE = { ready: 'Z'.charCodeAt(0), terminate: 'X'.charCodeAt(0) };

/**
 * Behaves like PgBouncer with `pool_mode = transaction`: clients share `size` connections, and each transaction may get another one.
 * Rejects the start parameters that PgBouncer rejects.
 */
export async function startTransactionPooler(databaseUrl: string, size = 2): Promise<TransactionPooler> {
  const servers = await Promise.all(Array.from({ length: size }, () => ServerConnection.open(databaseUrl)));
  const pool = new ServerPool(databaseUrl, servers);
  const clients = new Set<Socket>();
  const listener = createServer({ noDelay: true }, (client) => {
    clients.add(client);
    client.on('error', () => undefined);
    serveClient(client, pool);
  });
  listener.listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const url = new URL(databaseUrl);
  url.port = String((listener.address() as AddressInfo).port);
  return {
    url: url.href,
    [Symbol.asyncDispose]: async () => {
      listener.close();
      for (const client of clients) client.destroy();
      for (const server of servers) server.socket.destroy();
      if (listener.listening) await once(listener, 'close');
    },
  };
}

/** A logged-in connection whose bytes are passed on as they are. */
class ServerConnection {
  readonly socket: Socket;
  onFrame: (frame: Buffer) => void = () => undefined;

  private constructor(socket: Socket) {
    this.socket = socket;
    socket.removeAllListeners('data');
    socket.on('error', () => undefined);
    socket.on(
      'data',
      framesOf((frame) => this.onFrame(frame)),
    );
  }

  static async open(url: string): Promise<ServerConnection> {
    const client = new pg.Client(url);
    client.on('error', () => undefined);
    await client.connect();
    return new ServerConnection((client as unknown as { connection: { stream: Socket } }).connection.stream);
  }
}

class ServerPool {
  readonly #url: string;
  readonly #free: ServerConnection[];
  readonly #waiting: ((server: ServerConnection) => void)[] = [];

  constructor(url: string, servers: readonly ServerConnection[]) {
    this.#url = url;
    this.#free = [...servers];
  }

  async take(): Promise<ServerConnection> {
    return this.#free.shift() ?? (await new Promise((resolve) => this.#waiting.push(resolve)));
  }

  giveBack(server: ServerConnection): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#free.push(server);
    else next(server);
  }

  /** For a client that left in the middle of a transaction: the server rolls back when its connection closes. */
  async replace(server: ServerConnection): Promise<void> {
    server.socket.destroy();
    this.giveBack(await ServerConnection.open(this.#url));
  }
}

function serveClient(client: Socket, pool: ServerPool): void {
  let server: ServerConnection | undefined;
  let sending = Promise.resolve();
  const send = async (frame: Buffer) => {
    if (server === undefined) {
      server = await pool.take();
      server.onFrame = (answer) => {
        client.write(answer);
        const isTransactionOver = answer[0] === TYPE.ready && answer[5] === 'I'.charCodeAt(0);
        if (!isTransactionOver || server === undefined) return;
        pool.giveBack(server);
        server = undefined;
      };
    }
    server.socket.write(frame);
  };
  const frames = framesOf((frame) => {
    if (frame[0] === TYPE.terminate) client.end();
    else sending = sending.then(() => send(frame));
  });
  client.on('close', () => {
    if (server !== undefined) pool.replace(server).catch(() => undefined);
  });
  client.once('data', function onStart(start: Buffer) {
    if (start.readInt32BE(4) === SSL_REQUEST) {
      client.write('N');
      client.once('data', onStart);
      return;
    }
    const unsupported = parametersOf(start).find((name) => !PARAMETERS.has(name));
    if (unsupported !== undefined) {
      client.end(message('E', `SFATAL\0C08P01\0Munsupported startup parameter: ${unsupported}\0\0`));
      return;
    }
    client.on('data', frames);
    // Accepted; a process id that is not the server's; ready.
    client.write(Buffer.concat([message('R', '\0\0\0\0'), message('K', 'poolsecr'), message('Z', 'I')]));
  });
}

/** Cuts a stream into protocol messages: one byte for the type, four for the length. */
function framesOf(onFrame: (frame: Buffer) => void): (data: Buffer) => void {
  let rest = Buffer.alloc(0);
  return (data) => {
    rest = Buffer.concat([rest, data]);
    while (rest.length >= 5) {
      const end = 1 + rest.readInt32BE(1);
      if (rest.length < end) return;
      onFrame(rest.subarray(0, end));
      rest = rest.subarray(end);
    }
  };
}

function parametersOf(start: Buffer): string[] {
  const texts = start.subarray(8).toString().split('\0');
  return texts.filter((text, at) => at % 2 === 0 && text !== '');
}

function message(type: string, body: string): Buffer {
  const head = Buffer.from(`${type}\0\0\0\0`, 'latin1');
  head.writeInt32BE(4 + body.length, 1);
  return Buffer.concat([head, Buffer.from(body, 'latin1')]);
}

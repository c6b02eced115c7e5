/** A shared worker lives as long as any of its tabs. Unlike Web Locks, it also exists on pages without HTTPS. */
import { Hub } from './hub.ts';
import type { ToHub } from './messages.ts';

const hub = new Hub({ isShared: true });

addEventListener('connect', (connected) => {
  const [port] = (connected as MessageEvent).ports;
  if (!port) return;
  const receive = hub.connect((message) => port.postMessage(message));
  port.addEventListener('message', ({ data }) => receive(data as ToHub));
  port.start();
});

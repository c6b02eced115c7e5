export { connectToNats, type ConnectToNatsOptions } from './connect-to-nats.ts';
export { loginOptions, type Login, type NatsLogin } from './login.ts';
export {
  ConnectionReport,
  type ConnectionLog,
  NATS_CHECK,
  type ReadinessChecks,
} from './connection-report.ts';

/** For the tests of the services that own entities. Services do not load this. */
export { insertTask, FakeServices } from './fake-services.ts';
export {
  connectTestBus,
  openTestEnvironment,
  openTestDatabase,
  type TestEnvironment,
} from './test-environment.ts';

export { openIsolation } from './open-isolation.ts';
export { checksOf, declared, git, outputOf, TestRepository, writeFiles } from './test-repository.ts';

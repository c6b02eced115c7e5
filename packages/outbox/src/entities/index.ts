export { startEntityService } from './entity-service.ts';
export { type EntityType, type StepResult, type Transition } from './entity-type.ts';
export { EntityWriter } from './entity-writer.ts';
export { UnitOfWork, type Actor } from './unit-of-work.ts';
export { readPage, type PageOptions } from './read-page.ts';
export { listHistory } from './list-history.ts';
export { isRepository, RepositoryIds, repositoryOf, storeRepository } from './repository-ids.ts';

export { type Entity, type EntityType, type StepResult, type Transition } from './entity-type.ts';
export { EntityWriter, type EntityWriterOptions, type Once } from './entity-writer.ts';
export { UnitOfWork, type Actor } from './unit-of-work.ts';
export { readPage, type PageOptions } from './read-page.ts';
export { listHistory, type ListHistoryOptions } from './list-history.ts';
export { isRepository, RepositoryIds, repositoryOf, storeRepository } from './repository-ids.ts';

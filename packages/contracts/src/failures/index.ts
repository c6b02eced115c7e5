export { classifyFailure, isDependencyUnavailable } from './classify-failure.ts';
export { type ClassifiedError, type Failure, type FailureClass } from './failure.ts';

/** Valid messages for tests. The contracts check them. No service loads this file. */
export {
  agentSeat,
  agentView,
  briefView,
  councilView,
  criterionView,
  deploymentView,
  stepView,
  taskView,
  taskWithBody,
  teamView,
} from './views.ts';
export { rotation, windowClose } from './backbeat-messages.ts';
export { cloudEventOf, type EventParts } from './cloud-event.ts';
export { viewFields, WORK_EXAMPLES } from './work-examples.ts';

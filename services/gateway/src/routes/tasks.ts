import { claimedWork, taskDetails, tasks, work } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const ofTask = { params: { taskID: 'id' }, tag: 'tasks' };

const ofBaseResult = {
  tag: 'tasks',
  path: '/api/v1/tasks/{taskID}/base-results/{commit}/{digest}',
  params: { taskID: 'id', commit: 'commit', digest: 'digest' },
  who: 'agent',
} as const;

export const TASK_ROUTES: readonly Route[] = [
  callRoute(
    {
      method: 'get',
      path: '/api/v1/tasks',
      who: 'any',
      tag: 'tasks',
      operation: 'listTasks',
      limited: 'filtered',
      message: 'Tasks',
    },
    tasks.listTasks,
  ),
  callRoute(
    {
      method: 'post',
      path: '/api/v1/tasks/ingest',
      who: 'service',
      tag: 'tasks',
      operation: 'ingestTask',
      progressAt: '/api/v1/tasks',
      message: 'Task stored',
    },
    tasks.ingestTask,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'get',
      path: '/api/v1/tasks/{taskID}',
      who: 'any',
      agentScope: 'own_task',
      operation: 'getTask',
      limited: { read: 'task' },
      message: 'Task',
    },
    tasks.getTask,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'post',
      path: '/api/v1/tasks/{taskID}/cancel',
      who: 'admin',
      operation: 'cancelTask',
      limited: { write: 'task' },
      progressAt: '/api/v1/tasks/{taskID}',
      status: 202,
      message: 'The work on the task ends',
    },
    tasks.cancelTask,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'get',
      path: '/api/v1/tasks/{taskID}/details',
      who: 'any',
      limited: { read: 'task' },
      operation: 'getTaskDetails',
      message: 'Details of the task',
    },
    taskDetails.getDetails,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'get',
      path: '/api/v1/tasks/{taskID}/diff',
      who: 'any',
      limited: { read: 'task' },
      operation: 'getTaskDiff',
      message: 'Changes of the task',
    },
    taskDetails.getDiff,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'post',
      path: '/api/v1/tasks/{taskID}/retry',
      who: 'admin',
      limited: { write: 'task' },
      operation: 'retryTask',
      progressAt: '/api/v1/tasks/{taskID}',
      status: 202,
      message: 'A new attempt begins',
    },
    taskDetails.retryTask,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'get',
      path: '/api/v1/tasks/{taskID}/work',
      who: 'agent',
      operation: 'getWork',
      message: 'Work',
    },
    work.getWork,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'get',
      path: '/api/v1/tasks/{taskID}/feedback',
      who: 'agent',
      operation: 'listFeedback',
      message: 'Feedback',
    },
    work.listFeedback,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'get',
      path: '/api/v1/tasks/{taskID}/overlaps',
      who: 'agent',
      operation: 'listOverlaps',
      message: 'Overlaps',
    },
    claimedWork.listOverlaps,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'post',
      path: '/api/v1/tasks/{taskID}/replies',
      who: 'service-or-admin',
      operation: 'replyToTask',
      limited: { write: 'task' },
      progressAt: '/api/v1/tasks/{taskID}',
      status: 202,
      message: 'Message stored for the agent',
    },
    work.replyToTask,
  ),
  callRoute(
    { ...ofBaseResult, method: 'get', operation: 'getBaseResult', message: 'Result on the base commit' },
    work.getBaseResult,
  ),
  callRoute(
    { ...ofBaseResult, method: 'put', operation: 'storeBaseResult', lenient: true, message: 'Result stored' },
    work.storeBaseResult,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'post',
      path: '/api/v1/tasks/{taskID}/results',
      who: 'agent',
      operation: 'submitResult',
      status: 202,
      message: 'Result stored',
      lenient: true,
    },
    work.submitResult,
  ),
  callRoute(
    {
      ...ofTask,
      method: 'post',
      path: '/api/v1/tasks/{taskID}/reviews',
      who: 'agent',
      operation: 'submitReview',
      status: 202,
      message: 'Review stored',
      lenient: true,
    },
    work.submitReview,
  ),
];

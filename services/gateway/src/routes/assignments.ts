import { assignments } from '@whoosh/contracts';
import { callRoute, type Route } from './route.ts';

const at = '/api/v1/assignments';
const one = { params: { assignmentID: 'id' } };

export const ASSIGNMENT_ROUTES: readonly Route[] = [
  callRoute('get', at, assignments.listAssignments, {
    who: 'assignments',
    operation: 'listAssignments',
    message: 'Assignments',
  }),
  callRoute('post', at, assignments.createAssignment, {
    who: 'service-or-admin',
    operation: 'createAssignment',
    progressAt: at,
    status: 201,
    message: 'The task waits for an agent',
  }),
  callRoute('get', `${at}/{assignmentID}`, assignments.getAssignment, {
    ...one,
    who: 'assignments',
    operation: 'getAssignment',
    message: 'Assignment',
  }),
  callRoute('post', `${at}/{assignmentID}/accept`, assignments.acceptAssignment, {
    ...one,
    who: 'agent',
    operation: 'acceptAssignment',
    progressAt: `${at}/{assignmentID}`,
    message: 'Assignment accepted',
    lenient: true,
  }),
  callRoute('post', `${at}/{assignmentID}/complete`, assignments.completeAssignment, {
    ...one,
    who: 'agent',
    operation: 'completeAssignment',
    progressAt: `${at}/{assignmentID}`,
    message: 'Result stored',
    lenient: true,
  }),
  callRoute('post', `${at}/{assignmentID}/cancel`, assignments.cancelAssignment, {
    ...one,
    who: 'admin',
    operation: 'cancelAssignment',
    progressAt: `${at}/{assignmentID}`,
    message: 'Assignment cancelled',
  }),
];

export { TasksView } from '../tasks.tsx';

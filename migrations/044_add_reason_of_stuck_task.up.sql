-- Why the pull request of a task, or the steps of its plan, cannot go on. Null while they can.
ALTER TABLE tasks ADD COLUMN stuck text;

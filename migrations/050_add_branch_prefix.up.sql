-- The prefix for the branch of the present attempt or of its plan. Null: the default.
ALTER TABLE tasks ADD COLUMN branch_prefix text;

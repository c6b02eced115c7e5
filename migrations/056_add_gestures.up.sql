-- By Gitea's clock. Older assignments and mentions start nothing. Null until the monitor reads the repository next.
ALTER TABLE repositories ADD COLUMN gestures_since timestamptz;

-- Whether the monitor has read another text of this issue before.
ALTER TABLE issue_texts ADD COLUMN is_edited boolean NOT NULL DEFAULT false;

-- The assignments, mentions, labels and review requests that the monitor has judged. Sole writer: monitor.
CREATE TABLE gestures (
  repository_id   uuid NOT NULL REFERENCES repositories (id) ON DELETE CASCADE,
  number          integer NOT NULL,
  -- The entry of the timeline. 0 is the text of the issue.
  entry           bigint NOT NULL,
  -- `old`: this entry and all before it are from before `gestures_since`.
  state           text NOT NULL CHECK (state IN ('waiting', 'done', 'old')),
  -- The attempt that ran when the gesture began to wait.
  behind_attempt  integer,
  -- The head of a pull request at the time of the gesture.
  head            text,
  -- Where a reaction is still to be set.
  reaction        jsonb,
  PRIMARY KEY (repository_id, number, entry)
);

-- The issues and pull requests that the monitor must read for gestures. Sole writer: monitor.
CREATE TABLE gesture_checks (
  repository_id  uuid NOT NULL REFERENCES repositories (id) ON DELETE CASCADE,
  number         integer NOT NULL,
  due_at         timestamptz NOT NULL,
  -- Counts the hints, so that one which arrives during a check is not lost.
  hints          integer NOT NULL DEFAULT 0,
  failures       integer NOT NULL DEFAULT 0,
  -- The issues that block it, as `{gitea repository id}#{number}`.
  blockers       text[] NOT NULL DEFAULT '{}',
  PRIMARY KEY (repository_id, number)
);

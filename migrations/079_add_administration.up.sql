-- Sole writer: orchestrator. The newest row of a name counts.
CREATE TABLE orchestrator_setting_changes (
  id         uuid PRIMARY KEY,
  name       text NOT NULL,
  -- Null for a reset.
  value      text,
  -- The value at the start. With another one, the change no longer counts.
  replaces   text NOT NULL,
  changed_by text NOT NULL,
  changed_at timestamptz NOT NULL
);

-- Sole writer of the others: monitor.
CREATE TABLE monitor_key_changes (
  id         uuid PRIMARY KEY,
  name       text NOT NULL,
  -- Only the newest row of a provider's key has it.
  sealed     bytea,
  is_reset   boolean NOT NULL,
  changed_by text NOT NULL,
  changed_at timestamptz NOT NULL
);

CREATE TABLE sign_in_tokens (
  sha256       text PRIMARY KEY,
  user_name    text NOT NULL,
  repositories text[],
  may_write    boolean,
  expires_at   timestamptz,
  created_by   text,
  created_at   timestamptz NOT NULL,
  revoked_by   text,
  revoked_at   timestamptz
);

-- The event that has brought a need to a chat receiver. No other one repeats it.
CREATE TABLE task_need_claims (
  task_id  uuid NOT NULL REFERENCES tasks (id) ON DELETE CASCADE,
  receiver text NOT NULL,
  need     text NOT NULL,
  event_id text NOT NULL,
  PRIMARY KEY (task_id, receiver, need)
);

CREATE TABLE repository_patterns (
  pattern    text PRIMARY KEY,
  -- The ids in Gitea of the repositories that matched when it was stored.
  known      jsonb NOT NULL,
  created_by text NOT NULL,
  created_at timestamptz NOT NULL,
  due_at     timestamptz NOT NULL
);

-- The repositories that wait for a first run of their checks.
CREATE TABLE repository_trials (
  repository_id uuid PRIMARY KEY REFERENCES repositories (id) ON DELETE CASCADE,
  due_at        timestamptz NOT NULL
);

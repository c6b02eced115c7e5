-- The values that an administrator has stored for the install of a repository. Sole writer: monitor.
CREATE TABLE repository_secrets (
  repository_id uuid NOT NULL REFERENCES repositories (id) ON DELETE CASCADE,
  name          text NOT NULL,
  -- Encrypted with WHOOSH_SECRET_KEY. It opens only with this repository and this name.
  sealed        bytea NOT NULL,
  created_at    timestamptz NOT NULL,
  changed_at    timestamptz NOT NULL,
  PRIMARY KEY (repository_id, name)
);

-- When a secret of the repository was last stored or deleted.
ALTER TABLE repositories ADD COLUMN secrets_changed_at timestamptz;

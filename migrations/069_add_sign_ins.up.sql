-- What an administrator has entered for the sign-in with Gitea. At most one row. Sole writer: monitor.
CREATE TABLE sign_in_settings (
  id             integer PRIMARY KEY DEFAULT 1 CHECK (id = 1),
  -- Where people open the page.
  address        text,
  client_id      text,
  -- Encrypted with WHOOSH_SECRET_KEY.
  sealed_secret  bytea,
  changed_by     text NOT NULL,
  changed_at     timestamptz NOT NULL
);

-- One browser or command line in which a person has signed in with Gitea. Sole writer: monitor.
CREATE TABLE sign_in_sessions (
  token_sha256  text PRIMARY KEY,
  -- Names the person's permission for WHOOSH in Gitea. All sessions with one grant have the same tokens.
  grant_key     text NOT NULL,
  -- The person's Gitea tokens, encrypted with WHOOSH_SECRET_KEY.
  sealed        bytea NOT NULL,
  expires_at    timestamptz NOT NULL
);
CREATE INDEX sign_in_sessions_grant ON sign_in_sessions (grant_key);

-- The stage, the steps and the criteria of a brief, as its newest attempt has them. Sole writer: monitor.

CREATE TABLE brief_views (
  id            uuid PRIMARY KEY REFERENCES tasks (id) ON DELETE CASCADE,
  repository_id uuid NOT NULL,
  stage         text NOT NULL,
  view          jsonb NOT NULL
);

-- The pull requests that a source of upkeep watches. Sole writer: monitor.
CREATE TABLE upkeep_pulls (
  repository_id uuid NOT NULL,
  source        text NOT NULL,
  -- 0 asks for the list of all open ones.
  number        integer NOT NULL,
  facts         jsonb NOT NULL DEFAULT '{}',
  -- Counts what has made the row due, so that a reconciliation overwrites no newer hint.
  hints         integer NOT NULL DEFAULT 0,
  due_at        timestamptz,
  PRIMARY KEY (repository_id, source, number),
  FOREIGN KEY (repository_id, source) REFERENCES upkeep_sources ON DELETE CASCADE
);

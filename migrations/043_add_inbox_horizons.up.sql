-- An inbox forgets the ids of old messages. An event that was created after complete_since, and that the inbox lacks, has never arrived.
-- Each service writes its own row, through the trigger. So the row is also right after an older version has deleted ids.
CREATE TABLE inbox_horizons (
  service         text PRIMARY KEY,
  complete_since  timestamptz NOT NULL DEFAULT now()
);
INSERT INTO inbox_horizons (service) VALUES ('monitor'), ('council'), ('composer'), ('orchestrator');

CREATE FUNCTION advance_inbox_horizon() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  UPDATE inbox_horizons SET complete_since = newest
  FROM (SELECT max(received_at) AS newest FROM deleted) AS forgotten
  WHERE service = TG_ARGV[0] AND complete_since < newest;
  RETURN NULL;
END
$$;

CREATE TRIGGER monitor_inbox_horizon AFTER DELETE ON monitor_inbox REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT EXECUTE FUNCTION advance_inbox_horizon('monitor');

CREATE TRIGGER council_inbox_horizon AFTER DELETE ON council_inbox REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT EXECUTE FUNCTION advance_inbox_horizon('council');

CREATE TRIGGER composer_inbox_horizon AFTER DELETE ON composer_inbox REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT EXECUTE FUNCTION advance_inbox_horizon('composer');

CREATE TRIGGER orchestrator_inbox_horizon AFTER DELETE ON orchestrator_inbox REFERENCING OLD TABLE AS deleted
  FOR EACH STATEMENT EXECUTE FUNCTION advance_inbox_horizon('orchestrator');

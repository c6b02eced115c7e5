-- A repository without a choice has run its detected steps. With this row, it keeps them until the steps of its CI pass.
INSERT INTO repository_plan_choices (repository_id, digest, choice, decided_at)
SELECT id, repeat('0', 64), '{"uses": "guess", "reason": "translation_not_better"}', 'epoch'
FROM repositories
WHERE NOT EXISTS (SELECT FROM repository_plan_choices WHERE repository_id = repositories.id);

DELETE FROM repository_plan_choices WHERE digest = repeat('0', 64);

DROP TABLE repository_plan_choices;

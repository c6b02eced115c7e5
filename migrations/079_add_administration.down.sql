DROP TABLE monitor_key_changes, orchestrator_setting_changes, repository_patterns, repository_trials, sign_in_tokens, task_need_claims;

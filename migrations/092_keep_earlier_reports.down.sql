ALTER TABLE bar_reports DROP COLUMN may_expire_early;

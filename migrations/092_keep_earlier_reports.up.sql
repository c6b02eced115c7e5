-- Whether the report can be deleted before its 90 days, if its window was idle. An earlier release may have promised all 90,
-- so its reports have the default, also those that it stores during an update.
ALTER TABLE bar_reports ADD COLUMN may_expire_early boolean NOT NULL DEFAULT false;

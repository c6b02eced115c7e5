DROP TABLE upkeep_pulls;

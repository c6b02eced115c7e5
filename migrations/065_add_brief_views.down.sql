DROP TABLE brief_views;

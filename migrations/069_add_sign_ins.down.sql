DROP TABLE sign_in_sessions;
DROP TABLE sign_in_settings;

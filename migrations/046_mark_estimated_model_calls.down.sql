DROP INDEX idx_model_calls_unserved;
ALTER TABLE model_calls
  DROP COLUMN endpoint,
  DROP COLUMN endpoint_url,
  DROP COLUMN has_unknown_price,
  DROP COLUMN has_estimated_tokens;

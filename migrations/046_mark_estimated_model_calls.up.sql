-- The server of a call decides its price. Null: the server in the settings of the provider.
ALTER TABLE model_calls
  ADD COLUMN endpoint text,
  ADD COLUMN endpoint_url text,
  ADD COLUMN has_unknown_price boolean NOT NULL DEFAULT false,
  ADD COLUMN has_estimated_tokens boolean NOT NULL DEFAULT false;

-- The calls that the provider did not serve. They are deleted sooner than the others.
CREATE INDEX idx_model_calls_unserved ON model_calls (reserved_at)
  WHERE status = 'settled' AND cost + input_tokens + cache_read_tokens + cache_write_tokens + output_tokens = 0;

# WHOOSH takes the prices of models from the package @pydantic/genai-prices. This file holds only the list prices that the package lacks.
# A model that has no price costs an estimate, and the web UI and the pull request say so.
#
# Put your own prices into a file of the same form, and set WHOOSH_MODEL_PRICES to its path or its content. Your entries have priority,
# and all other models keep their prices. A cost that the provider reports has priority over every price.
#
# A top key is a provider (anthropic, openai, google) or the name of an endpoint. Prices are in US dollars per million tokens.
#
# Example:
#   openai: free # All models of the server in WHOOSH_OPENAI_BASE_URL. The same as { '*': free }.
#   company:
#     qwen3-coder: free
#     smart: { input: 3, cache_read: 0.3, cache_write: 3.75, output: 15 }
#     '*': { input: 1, output: 5 } # All other models of this endpoint.
#
# An entry also holds for the dated versions of its model. Only `input` and `output` are required:
#   cache_read, cache_write   Default: the price of input.
#   cache_write_1h            Default: twice the price of input.
#   web_searches              Per thousand searches. Default: 10, as an estimate.
#   long_context              The prices of a whole call whose prompt has more tokens than `above`.

# These prices are those of LiteLLM 1.116.0.
anthropic:
  claude-mythos-5-1: { input: 10, cache_read: 0.25, cache_write: 12.5, output: 50, web_searches: 10 }
  claude-mythos-5: { input: 10, cache_read: 1, cache_write: 12.5, output: 50, web_searches: 10 }

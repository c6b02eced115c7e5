[(line_comment) (block_comment)] @comment
[(string_literal) (raw_string_literal) (char_literal)] @literal
[(source_file (_) @statement) (declaration_list (_) @statement) (block (_) @statement) (match_arm) @statement]
(expression_statement (if_expression (else_clause) @clause))
(else_clause (if_expression (else_clause) @clause))
(if_expression condition: (_) @condition)
(match_arm value: (macro_invocation) @lambda)
[(source_file (attribute_item) @attribute @prefix) (declaration_list (attribute_item) @attribute @prefix)]
(block (attribute_item) @attribute @prefix)
; The grammar has only the tokens of a macro's body, which can have whole tests.
[(macro_rule right: (_) @macro) (macro_invocation (token_tree . "{") @macro)]
(source_file (expression_statement (macro_invocation (token_tree (token_tree . "{")) @macro)))

((attribute_item) @test @inline (#match? @test "^#\\[(\\w+::)*(rs)?test(_case)?\\b"))
((attribute_item) @inline (#match? @inline "^#\\[cfg\\((all\\(([^()]*, *)?)?test\\b"))
[(call_expression function: (_) @call) (macro_invocation macro: (_) @call)]
((macro_invocation macro: (_) @assertion) (#match? @assertion "^(debug|prop)_assert"))

((attribute_item) @skip (#match? @skip "^#\\[(ignore|should_panic|cfg_attr\\([^]*ignore|cfg\\((any\\(\\)|FALSE))"))
(for_expression value: (_) @cases)

(function_item name: (_) @name) @function
[(const_item name: (_) @name) (type_item name: (_) @name)]
[(mod_item body: (_)) (impl_item)] @function @group
(use_declaration) @import

(comment) @comment
[(interpreted_string_literal) (raw_string_literal) (rune_literal)] @literal
(source_file (_) @statement)
(statement_list (_) @statement)
[(import_spec_list (_) @statement) (expression_case) @statement (type_case) @statement]
[(communication_case) (default_case)] @statement
"else" @clause
(if_statement initializer: (_)? @setup condition: (_) @condition)

([(function_declaration name: (_) @test) (method_declaration name: (_) @test)]
  (#match? @test "^(?!TestMain$)(Test|Fuzz|Example)"))
((call_expression function: (selector_expression field: (_) @subtest) arguments: (_ (func_literal parameters: (_) @_with)))
  (#eq? @subtest "Run") (#match? @_with "\\*testing\\."))
((call_expression function: (selector_expression operand: (_) @_suite field: (_) @subtest) arguments: (_ (_) . (func_literal) @_body))
  (#eq? @subtest "Run") (#match? @_suite "^(s|suite)$") (#match? @_body "\\.T\\(\\)"))
(call_expression function: (_) @call)
; Testify, its suites, and Gomega.
((call_expression function: (_) @assertion)
  (#match? @assertion "^require\\.[A-Z]|^(s|suite|is|r|a)\\.(Require\\(\\)\\.)?(Not?)?(Equal|Err|True|False|Nil|Contains|Len|Empty)\\w*$|^(g\\.)?Expect$"))
((call_expression function: (_) @failure) (#match? @failure "\\b([tbf]|t[bt\\d])\\.(Error|Fatal|Fail)\\w*$"))

((call_expression function: (selector_expression field: (_) @skip)) (#match? @skip "^Skip(f|Now)?$"))
((source_file (comment) @_above (package_clause) @skip) (#match? @_above "^//(go:| ?\\+)build"))
((keyed_element . (_) @skip (_) @_is) (#eq? @skip "skip") (#match? @_is "^(true$|\")"))
(range_clause right: (_) @cases)

[(function_declaration name: (_) @name) (method_declaration name: (_) @name)] @function
[(var_declaration (var_spec name: (_) @name)) (const_declaration . (const_spec name: (_) @name) .)]
(type_declaration . (_ name: (_) @name) .)
(import_declaration (import_spec_list)? @group) @import
[(package_clause) (type_declaration) (var_declaration (var_spec !value))] @declaration
((var_declaration) @declaration (#match? @declaration "^var _ "))
((if_statement !initializer condition: (_) @minor) (#match? @minor "^\\w*[eE]rr != nil$"))
((return_statement) @minor (#match? @minor "\\berr[\\s,)]*$"))
((expression_statement) @minor (#match? @minor "^[\\w.]*(Err|Fatal|[fF]ail|panic)\\w*\\([^]*\\berr\\b"))

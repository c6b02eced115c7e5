(comment) @comment
[(string_literal) (raw_string_literal) (char_literal)] @literal
[(translation_unit (_) @statement) (declaration_list (_) @statement) (compound_statement (_) @statement)]
[(function_definition) (expression_statement) (return_statement) (break_statement) (case_statement)] @statement
[(preproc_include) (preproc_def) (preproc_function_def) (field_declaration)] @statement
[(preproc_if (declaration) @statement) (preproc_ifdef (declaration) @statement) (case_statement (if_statement) @statement)]
["else" "catch"] @clause
(if_statement condition: (_) @condition)
(preproc_arg) @macro

; To the grammar, `TEST(Cart, Adds) {…}` is a function, and `TEST_CASE("adds") {…}` is a call before a block.
((function_declarator declarator: (_) @test parameters: (_ (_) @name .))
  (#match? @test "^((TYPED_)?TEST(_[FP])?|START_TEST|BOOST_AUTO_TEST_CASE)$"))
((expression_statement (call_expression function: (_) @test arguments: (_ . (string_literal) @name))) @prefix
  (#match? @test "^(TEST_CASE|SCENARIO)$"))
((function_definition type: (_) @_type declarator: [(_ declarator: (identifier) @test) (_ (_ declarator: (identifier) @test))])
  (#match? @_type "^(void|int|bool|char|TEST)$") (#match? @test "^test\\w|_(test$|should_)"))
(call_expression function: (_) @call)
(static_assert_declaration "static_assert" @assertion)
; Without `RUN_TEST` in `main`, a test of Unity does not run.
((call_expression function: (_) @assertion) (#match? @assertion "^(debug|mu|ck|g)_assert|^RUN_TEST$|^[A-Z]\\w*Test$"))
((return_statement (number_literal) @failure) (#eq? @failure "1"))

([(identifier) (type_identifier)] @skip (#match? @skip "^(DISABLED_\\w|GTEST_SKIP$|TEST_IGNORE)"))
((expression_statement (call_expression function: (_) @skip)) (#eq? @skip "skip"))
(try_statement "try" @caught)
(for_range_loop right: (_) @cases)

(function_definition) @function
((function_definition declarator: [(function_declarator declarator: (_) @name) (_ (function_declarator declarator: (_) @name))])
  (#match? @name "[a-z]"))
[(namespace_definition) (class_specifier body: (_)) (linkage_specification) (preproc_if) (preproc_ifdef)] @group
[(preproc_include) (using_declaration)] @import

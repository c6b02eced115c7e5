(comment) @comment
[(string_literal) (verbatim_string_literal) (raw_string_literal) (interpolated_string_expression) (character_literal)] @literal
[(compilation_unit (_) @statement) (declaration_list (_) @statement) (block (_) @statement) (switch_section) @statement]
[(method_declaration) (expression_statement) (return_statement) (throw_statement) (break_statement)] @statement
["else" "catch" "finally"] @clause
(if_statement condition: (_) @condition)
[(lambda_expression body: (invocation_expression) @lambda) (arrow_expression_clause (_) @lambda)]
(attribute_list) @attribute

((attribute name: (_) @test) (#match? @test "^(\\w*(Fact|Theory)|(Data)?Test(Case(Source)?|Method)?)$"))
((method_declaration name: (_) @test) (#match? @test "^test\\w|_(test$|should_)"))
(invocation_expression function: (_) @call)
; Shouldly, FluentAssertions and Moq.
((invocation_expression function: (member_access_expression name: (_) @assertion))
  (#match? @assertion "^Should($|(Not)?(All|Be|Contain|End|Have|Match|Satisfy|Start|Throw))|^Verify(All)?$"))
((invocation_expression function: (member_access_expression expression: (identifier) @assertion)) (#eq? @assertion "Should"))
((throw_statement (object_creation_expression type: (_) @failure)) (#match? @failure "Error"))

((attribute) @skip (#match? @skip "^Ignore\\b|\\bSkip *= *[\"$A-Z]"))
((invocation_expression function: (_) @skip) (#match? @skip "^Assert\\.(Skip|Ignore)$"))
(try_statement "try" @caught (catch_clause))
(foreach_statement right: (_) @cases)
((attribute name: (_) @_loop (attribute_argument_list (_) @cases)) (#match? @_loop "Source$"))

[(method_declaration name: (_) @name) (local_function_statement name: (_) @name) (constructor_declaration)] @function
[(class_declaration name: (_) @name) (namespace_declaration)] @function @group
(using_directive) @import

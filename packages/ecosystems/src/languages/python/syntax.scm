(comment) @comment
[(string) (concatenated_string)] @literal
(module (_) @statement)
(block (_) @statement)
[(elif_clause) (else_clause) (except_clause) (finally_clause)] @clause
[(if_statement condition: (_) @condition) (elif_clause condition: (_) @condition)]
(decorator) @attribute

((function_definition name: (_) @test) (#match? @test "^test"))
((with_item (call function: (_) @subtest)) (#match? @subtest "\\bsubTest$"))
(assert_statement "assert" @assertion)
(call function: (_) @call)
((call function: (_) @assertion) (#match? @assertion "^pytest\\.(raises|warns)|^raises$"))
((raise_statement (_) @failure) (#match? @failure "^AssertionError"))

((attribute object: (_) @_on attribute: (_) @skip) (#match? @_on "\\b(mark|pytest)$") (#match? @skip "^(skip|skipif|xfail|importorskip)$"))
((decorator) @skip (#match? @skip "^@(unittest\\.)?(skip\\w*|expectedFailure)\\b"))
([(call function: (_) @skip) (raise_statement [(identifier) (attribute)] @skip)] (#match? @skip "\\b[sS]kipTest$|^skip$"))
((assignment left: (_) @skip right: (false)) (#match? @skip "__test__$"))
(try_statement "try" @caught (except_clause))
((with_item (call function: (_) @caught)) (#match? @caught "\\bsuppress$"))
(for_statement right: (_) @cases)
((call function: (_) @_loop arguments: (_ . (_) . (_) @cases)) (#match? @_loop "\\bparametrize$"))
((call function: (_) @_loop arguments: (_ . (_) @cases)) (#match? @_loop "\\bparameterized(\\.expand)?$"))
((call function: (_) @_loop arguments: (_ (keyword_argument name: (_) @_key value: (_) @cases)))
  (#match? @_loop "\\bfixture$") (#eq? @_key "params"))

(function_definition name: (_) @name @unique) @function
(class_definition name: (_) @name @unique) @function @group
(module (expression_statement (assignment left: (identifier) @name)))
[(import_statement) (import_from_statement) (future_import_statement)] @import
(expression_statement . (string) .) @docstring @declaration
[(pass_statement) (global_statement) (nonlocal_statement) (type_alias_statement) (expression_statement (ellipsis))] @declaration
((expression_statement) @declaration (#match? @declaration "^__all__\\b|^\\w+ = (\\w+\\.)?(TypeVar|ParamSpec)\\("))
((if_statement condition: (_) @declaration) (#match? @declaration "^(\\w+\\.)?TYPE_CHECKING$"))
((decorator) @declaration (#match? @declaration "^@(\\w+\\.)?overload$"))
((class_definition superclasses: (_) @declaration) (#match? @declaration "^[(](\\w+\\.)?(Protocol|TypedDict)\\b"))
((if_statement condition: (_) @minor) (#match? @minor "^__name__ ?=="))
((function_definition name: (_) @minor) (#eq? @minor "__repr__"))
((raise_statement) @minor (#match? @minor "^raise NotImplementedError|\\bfrom \\w+$"))
(function_definition "->" @type return_type: (_) @type)
[(typed_parameter ":" @type type: (_) @type) (typed_default_parameter ":" @type type: (_) @type)]
(assignment ":" @type type: (_) @type right: (_))
